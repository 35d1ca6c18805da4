package dev.kvserver.client.internal.endpoint;

import dev.kvserver.api.internal.Libraries;
import io.grpc.NameResolver;
import io.grpc.Status;

/** Fails the start of service discovery if a library is too old for it. */
public final class DiscoveryLibraries {

	private DiscoveryLibraries() {
	}

	/** Requires a gRPC that has what service discovery needs. */
	public static void requireGrpcForDiscovery() {
		Libraries.require("grpc-java 1.70.0", Status.class, () -> NameResolver.Args.Key.class);
	}

}
