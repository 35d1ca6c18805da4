package dev.kvserver.server.options;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvOptions;
import org.jspecify.annotations.Nullable;

/**
 * The options of a cluster that changes its members by itself. The replicas in
 * {@link PeerOptions#initialMembers()} should vote at any time, and not only at the first
 * start. A server that is not among them is a client of those, and needs no data
 * directory. If it is not among the spares either, both lists only say where to look for
 * the cluster.
 */
public final class AutopilotOptions extends KvOptions<AutopilotOptions.Builder> {

	/** The highest number of voting members that pods of a StatefulSet can have. */
	public static final int MAX_SIZE = 9;

	private AutopilotOptions(Builder builder) {
		super(builder);
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The names and peer URLs of replicas that should not vote. They need not exist.
	 * Those that do are asked for data before a cluster is formed, and are removed if
	 * they are members.
	 */
	public Map<String, List<String>> spares() {
		return this.values.spares;
	}

	/**
	 * The name of the member that continues alone after the majority was lost,
	 * {@code null} for none. Takes effect once, and not while the cluster has a leader.
	 * Used instead of {@link PeerOptions#forceNewCluster()}.
	 */
	public @Nullable String forcedMember() {
		return this.values.forcedMember;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("spares", spares(), "forcedMember", forcedMember());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private Map<String, List<String>> spares = Map.of();

		private @Nullable String forcedMember;

		private Builder() {
		}

		/** Sets {@link AutopilotOptions#spares()}. */
		public Builder spares(Map<String, List<String>> value) {
			this.spares = OptionValues.copy(value);
			return this;
		}

		/** Sets {@link AutopilotOptions#forcedMember()}. */
		public Builder forcedMember(@Nullable String value) {
			this.forcedMember = value;
			return this;
		}

		@Override
		public AutopilotOptions build() {
			return new AutopilotOptions(this);
		}

	}

}
