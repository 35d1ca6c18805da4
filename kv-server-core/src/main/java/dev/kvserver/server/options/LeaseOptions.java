package dev.kvserver.server.options;

/**
 * Whether the remaining time of leases survives a restart.
 *
 * @param checkpoint whether the remaining time of long leases is written to the log from
 * time to time. Otherwise each lease has its full time to live after a restart
 * @param checkpointPersist whether the remaining time is also stored with the data.
 * Otherwise it is lost when the log is truncated. Always the case if the reported version
 * is 3.6 or later, as in etcd. Requires {@code checkpoint}
 */
public record LeaseOptions(boolean checkpoint, boolean checkpointPersist) {

	/** No checkpoints, as in etcd. */
	public static final LeaseOptions DEFAULTS = new LeaseOptions(false, false);

	/**
	 * Checks the options.
	 */
	public LeaseOptions {
		Checks.require(checkpoint || !checkpointPersist, "checkpointPersist", true, "only together with checkpoint");
	}

	/** Returns a copy with another {@link #checkpoint()}. */
	public LeaseOptions withCheckpoint(boolean value) {
		return new LeaseOptions(value, this.checkpointPersist);
	}

	/** Returns a copy with another {@link #checkpointPersist()}. */
	public LeaseOptions withCheckpointPersist(boolean value) {
		return new LeaseOptions(this.checkpoint, value);
	}

}
