package dev.kvserver.server.options;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvOptions;
import org.jspecify.annotations.Nullable;

/**
 * The options of a cluster that manages its membership automatically. With the autopilot,
 * {@link PeerOptions#initialMembers()} lists the instances that should be voting members
 * at all times, not only at the first startup. An instance that is not in that list
 * forwards its calls to the members, and needs no data directory. If the instance is not
 * in {@link #spares()} either, it uses the two lists only to discover the cluster.
 */
public final class AutopilotOptions extends KvOptions<AutopilotOptions.Builder> {

	/** The maximum number of voting members among the pods of a StatefulSet. */
	public static final int MAX_SIZE = 9;

	private AutopilotOptions(Builder builder) {
		super(builder);
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The names and peer URLs of instances that should not vote. These instances need not
	 * exist. Before a cluster is formed, the autopilot asks the existing spares whether
	 * they have data. A spare that is a member is removed from the cluster.
	 */
	public Map<String, List<String>> spares() {
		return this.values.spares;
	}

	/**
	 * The name of the member that continues alone after the majority was lost,
	 * {@code null} for none. The setting takes effect only once, and never while the
	 * cluster has a leader. It is used instead of {@link PeerOptions#forceNewCluster()}.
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
