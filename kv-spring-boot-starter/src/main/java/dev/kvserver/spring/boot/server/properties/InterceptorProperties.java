package dev.kvserver.spring.boot.server.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;

/**
 * Properties of the interceptors that apply to calls to etcd's services.
 */
public class InterceptorProperties {

	public static final String PREFIX = "kv.server.interceptors.";

	/**
	 * Names of additional ServerInterceptor beans that apply to the server. Beans that
	 * implement KvServerInterceptor or have the annotation GlobalServerInterceptor apply
	 * without being listed. All beans run in the order of their Order annotations.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> include = new ArrayList<>();

	/**
	 * Names of built-in interceptors and interceptor beans to exclude.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> exclude = new ArrayList<>();

	/**
	 * Whether to log every write, login and snapshot with its user and client address, in
	 * the category 'dev.kvserver.audit'. Values and passwords are not logged.
	 */
	private boolean audit;

	/**
	 * Whether to create observations for calls. When not set, observations are created if
	 * tracing is available.
	 */
	private @Nullable Boolean observation;

	/**
	 * Whether to reject all calls that would modify the store. The application's own
	 * KvClient and KvStore can still write.
	 */
	private boolean readOnly;

	private final Deny deny = new Deny();

	private final RateLimit rateLimit = new RateLimit();

	public List<String> getInclude() {
		return this.include;
	}

	public void setInclude(List<String> include) {
		this.include = include;
	}

	public List<String> getExclude() {
		return this.exclude;
	}

	public void setExclude(List<String> exclude) {
		this.exclude = exclude;
	}

	public boolean isAudit() {
		return this.audit;
	}

	public void setAudit(boolean audit) {
		this.audit = audit;
	}

	public @Nullable Boolean getObservation() {
		return this.observation;
	}

	public void setObservation(@Nullable Boolean observation) {
		this.observation = observation;
	}

	public boolean isReadOnly() {
		return this.readOnly;
	}

	public void setReadOnly(boolean readOnly) {
		this.readOnly = readOnly;
	}

	public Deny getDeny() {
		return this.deny;
	}

	public RateLimit getRateLimit() {
		return this.rateLimit;
	}

	/**
	 * Methods that nobody may call.
	 */
	public static class Deny {

		/**
		 * Methods that are rejected with PERMISSION_DENIED, such as
		 * 'etcdserverpb.KV/Compact', or 'etcdserverpb.Cluster/*' for a whole service.
		 * Denying Range, Put, DeleteRange or LeaseGrant also denies any other request
		 * that has the same effect, such as a transaction.
		 */
		@Setting(Treatment.ORDINARY)
		private List<String> methods = new ArrayList<>();

		public List<String> getMethods() {
			return this.methods;
		}

		public void setMethods(List<String> methods) {
			this.methods = methods;
		}

	}

	/**
	 * The rate limit that applies to each caller.
	 */
	public static class RateLimit {

		/**
		 * Number of calls that each caller can start per second, on each member.
		 * Additional calls are rejected with RESOURCE_EXHAUSTED. Lease renewals and
		 * health checks are never limited. When not set, there is no limit.
		 */
		private @Nullable Double callsPerSecond;

		/**
		 * Number of calls that a caller can start at once after a pause. Defaults to the
		 * number of calls per second.
		 */
		private @Nullable Integer burst;

		/**
		 * How callers are identified for the rate limit. With 'user', calls that have no
		 * user are counted per IP address, and separately for each principal that the
		 * application has authenticated.
		 */
		private Per per = Per.USER;

		public @Nullable Double getCallsPerSecond() {
			return this.callsPerSecond;
		}

		public void setCallsPerSecond(@Nullable Double callsPerSecond) {
			this.callsPerSecond = callsPerSecond;
		}

		public @Nullable Integer getBurst() {
			return this.burst;
		}

		public void setBurst(@Nullable Integer burst) {
			this.burst = burst;
		}

		public Per getPer() {
			return this.per;
		}

		public void setPer(Per per) {
			this.per = per;
		}

	}

	/** How callers are identified for the rate limit. */
	public enum Per {

		/**
		 * Calls from the same server user are counted together, regardless of their
		 * address.
		 */
		USER,

		/** An IP address. */
		ADDRESS

	}

}
