package dev.kvserver.server.internal.replication.consensus;

import io.grpc.Metadata;

/** Marks the calls that another server of the cluster makes. */
public final class ReplicaHeader {

	/**
	 * In the metadata of each call. It keeps etcd's clients from getting all permissions
	 * by using an unprotected peer port by mistake.
	 */
	public static final Metadata.Key<String> KEY = Metadata.Key.of("kv-replica", Metadata.ASCII_STRING_MARSHALLER);

	private ReplicaHeader() {
	}

}
