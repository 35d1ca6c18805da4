package dev.kvserver.spring.boot.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the client.
 */
@ConfigurationProperties("kv.client")
public class KvClientProperties implements KvPropertyGroup {

	/**
	 * Servers to connect to, each as host:port, optionally with the prefix 'http://' or
	 * 'https://'. When empty, the client calls the embedded server in process, or
	 * 'localhost:2379' if 'kv.server.mode' is 'external'. Required with the client
	 * starter.
	 */
	@Setting(Treatment.NEEDED_FOR_IMPORT)
	private List<String> endpoints = new ArrayList<>();

	/**
	 * Login username of the server. With the embedded server, it is only used by jetcd's
	 * client.
	 */
	@Setting({ Treatment.EXACT_NAME, Treatment.NEEDED_FOR_IMPORT })
	private @Nullable String username;

	/**
	 * Login password of the server.
	 */
	@Setting({ Treatment.PASSWORD, Treatment.NEEDED_FOR_IMPORT, Treatment.DEPLOYMENT_ONLY })
	private @Nullable String password;

	@Setting(Treatment.NEEDED_FOR_IMPORT)
	private final Tls tls = new Tls();

	/**
	 * Prefix to add to every key that is sent to the server and to remove from every key
	 * that is received.
	 */
	@Setting({ Treatment.KEY_PREFIX, Treatment.NEEDED_FOR_IMPORT })
	private @Nullable String namespace;

	/**
	 * Time to wait for a connection to a server.
	 */
	private Duration connectTimeout = Duration.ofSeconds(5);

	/**
	 * Time to wait for the response to a request.
	 */
	private Duration requestTimeout = Duration.ofSeconds(5);

	private final Keepalive keepalive = new Keepalive();

	private final Retry retry = new Retry();

	private final Budgets budgets = new Budgets();

	/**
	 * How to distribute calls over the endpoints.
	 */
	private LoadBalancing loadBalancing = LoadBalancing.ROUND_ROBIN;

	public List<String> getEndpoints() {
		return this.endpoints;
	}

	public void setEndpoints(List<String> endpoints) {
		this.endpoints = endpoints;
	}

	public @Nullable String getUsername() {
		return this.username;
	}

	public void setUsername(@Nullable String username) {
		this.username = username;
	}

	public @Nullable String getPassword() {
		return this.password;
	}

	public void setPassword(@Nullable String password) {
		this.password = password;
	}

	public Tls getTls() {
		return this.tls;
	}

	public @Nullable String getNamespace() {
		return this.namespace;
	}

	public void setNamespace(@Nullable String namespace) {
		this.namespace = namespace;
	}

	public Duration getConnectTimeout() {
		return this.connectTimeout;
	}

	public void setConnectTimeout(Duration connectTimeout) {
		this.connectTimeout = connectTimeout;
	}

	public Duration getRequestTimeout() {
		return this.requestTimeout;
	}

	public void setRequestTimeout(Duration requestTimeout) {
		this.requestTimeout = requestTimeout;
	}

	public Keepalive getKeepalive() {
		return this.keepalive;
	}

	public Retry getRetry() {
		return this.retry;
	}

	public Budgets getBudgets() {
		return this.budgets;
	}

	public LoadBalancing getLoadBalancing() {
		return this.loadBalancing;
	}

	public void setLoadBalancing(LoadBalancing loadBalancing) {
		this.loadBalancing = loadBalancing;
	}

	/**
	 * The space that features may take in the store.
	 */
	public static class Budgets {

		/**
		 * Space that HTTP sessions may take in the store, from 1MB to three quarters of
		 * the store. Near the limit, sessions are evicted. Defaults to three quarters of
		 * the store minus the space that other data uses, but to at least a tenth of the
		 * store. On etcd, defaults to 3/8 of the store.
		 */
		private @Nullable DataSize sessions;

		/**
		 * Space that the values of shared caches may take in the store, from 1MB to three
		 * quarters of the store. Near the limit, old values are evicted. Defaults to 3/16
		 * of the store.
		 */
		private @Nullable DataSize caches;

		/**
		 * Space that rate limits may take in the store, from 1MB to three quarters of the
		 * store. At the limit, new buckets are rejected. Defaults to 3/16 of the store.
		 */
		private @Nullable DataSize rateLimits;

		public @Nullable DataSize getSessions() {
			return this.sessions;
		}

		public void setSessions(@Nullable DataSize sessions) {
			this.sessions = sessions;
		}

		public @Nullable DataSize getCaches() {
			return this.caches;
		}

		public void setCaches(@Nullable DataSize caches) {
			this.caches = caches;
		}

		public @Nullable DataSize getRateLimits() {
			return this.rateLimits;
		}

		public void setRateLimits(@Nullable DataSize rateLimits) {
			this.rateLimits = rateLimits;
		}

	}

	/**
	 * TLS.
	 */
	public static class Tls {

		/**
		 * SSL bundle name. The bundle provides the trusted certificates and, if servers
		 * require one, the client certificate. When not set, 'https' endpoints must be
		 * trusted by the JVM. When the bundle is reloaded, new connections use its new
		 * content.
		 */
		@Setting(Treatment.ORDINARY)
		private @Nullable String bundle;

		public @Nullable String getBundle() {
			return this.bundle;
		}

		public void setBundle(@Nullable String bundle) {
			this.bundle = StringUtils.hasText(bundle) ? bundle : null;
		}

	}

	/**
	 * Keepalive pings.
	 */
	public static class Keepalive {

		/**
		 * Time without traffic after which the client pings the server. Must be at least
		 * 10s.
		 */
		private Duration time = Duration.ofSeconds(30);

		/**
		 * Time to wait for the response to a ping before the connection is closed.
		 */
		private Duration timeout = Duration.ofSeconds(10);

		/**
		 * Whether to ping while there are no active calls. Servers may reject such pings.
		 */
		private boolean withoutCalls;

		public Duration getTime() {
			return this.time;
		}

		public void setTime(Duration time) {
			this.time = time;
		}

		public Duration getTimeout() {
			return this.timeout;
		}

		public void setTimeout(Duration timeout) {
			this.timeout = timeout;
		}

		public boolean isWithoutCalls() {
			return this.withoutCalls;
		}

		public void setWithoutCalls(boolean withoutCalls) {
			this.withoutCalls = withoutCalls;
		}

	}

	/**
	 * Retries.
	 */
	public static class Retry {

		/**
		 * Maximum number of attempts for a read when the server is unavailable, from 1 to
		 * 5. Does not apply to writes.
		 */
		private int maxAttempts = 3;

		/**
		 * Time to wait before the first retry of a read, a watch or a connection. Doubled
		 * for each further retry.
		 */
		private Duration backoff = Duration.ofMillis(100);

		/**
		 * Maximum time to wait before a retry.
		 */
		private Duration maxBackoff = Duration.ofSeconds(3);

		public int getMaxAttempts() {
			return this.maxAttempts;
		}

		public void setMaxAttempts(int maxAttempts) {
			this.maxAttempts = maxAttempts;
		}

		public Duration getBackoff() {
			return this.backoff;
		}

		public void setBackoff(Duration backoff) {
			this.backoff = backoff;
		}

		public Duration getMaxBackoff() {
			return this.maxBackoff;
		}

		public void setMaxBackoff(Duration maxBackoff) {
			this.maxBackoff = maxBackoff;
		}

	}

	/** How calls are distributed over the endpoints. */
	public enum LoadBalancing {

		/** All endpoints in turn. */
		ROUND_ROBIN,
		/** The first endpoint that can be reached, even if that is a learner. */
		PICK_FIRST;

		/** The name of the policy in gRPC. */
		public String policy() {
			return name().toLowerCase(Locale.ROOT);
		}

	}

}
