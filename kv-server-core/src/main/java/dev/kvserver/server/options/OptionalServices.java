package dev.kvserver.server.options;

/**
 * The gRPC services that can be disabled. Calls of a disabled service fail with
 * UNIMPLEMENTED over gRPC and with status 404 over the JSON gateway.
 *
 * @param health {@code grpc.health.v1.Health}
 * @param election {@code v3electionpb.Election}
 * @param lock {@code v3lockpb.Lock}
 */
public record OptionalServices(boolean health, boolean election, boolean lock) {

	/** All services, as in etcd. */
	public static final OptionalServices ALL = new OptionalServices(true, true, true);

	/** Returns a copy with another {@link #health()}. */
	public OptionalServices withHealth(boolean value) {
		return new OptionalServices(value, this.election, this.lock);
	}

	/** Returns a copy with another {@link #election()}. */
	public OptionalServices withElection(boolean value) {
		return new OptionalServices(this.health, value, this.lock);
	}

	/** Returns a copy with another {@link #lock()}. */
	public OptionalServices withLock(boolean value) {
		return new OptionalServices(this.health, this.election, value);
	}

}
