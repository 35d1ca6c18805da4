package dev.kvserver.conformance.grpc;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;

/** Waits until a server has completed a downgrade, which takes some seconds. */
public final class StorageVersions {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration PAUSE = Duration.ofMillis(20);

	private StorageVersions() {
	}

	/**
	 * Blocks until the storage of a server has a version.
	 * @param connection the connection to the server
	 * @param version for example {@code 3.6.0}
	 * @throws AssertionError if it takes too long
	 */
	public static void await(Connection connection, String version) {
		long begin = System.nanoTime();
		Call ask = Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
		StatusResponse status = (StatusResponse) connection.run(ask).message();
		while (!status.getStorageVersion().equals(version)) {
			if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
				throw new AssertionError("The version stays: " + status);
			}
			LockSupport.parkNanos(PAUSE.toNanos());
			status = (StatusResponse) connection.run(ask).message();
		}
	}

}
