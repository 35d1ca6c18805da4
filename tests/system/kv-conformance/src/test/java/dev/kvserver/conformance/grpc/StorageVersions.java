package dev.kvserver.conformance.grpc;

import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.testing.Waiting;

/** Waits until a server has completed a downgrade, which takes some seconds. */
public final class StorageVersions {

	private StorageVersions() {
	}

	/**
	 * Blocks until the storage of a server has a version.
	 * @param connection the connection to the server
	 * @param version for example {@code 3.6.0}
	 */
	public static void await(Connection connection, String version) {

		Call ask = Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
		Waiting.await("the version of the storage")
			.until(() -> ((StatusResponse) connection.run(ask).message()).getStorageVersion(), version::equals);
	}

}
