package dev.kvserver.spring.boot.test;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import io.grpc.MethodDescriptor;

/**
 * The methods for which a test can inject faults.
 */
public enum KvMethod {

	/** Reads keys. */
	RANGE(KVGrpc.getRangeMethod()),
	/** Sets a key. */
	PUT(KVGrpc.getPutMethod()),
	/** Deletes keys. */
	DELETE_RANGE(KVGrpc.getDeleteRangeMethod()),
	/** Executes a transaction. */
	TXN(KVGrpc.getTxnMethod()),
	/** Compacts the history. */
	COMPACT(KVGrpc.getCompactMethod()),
	/** Grants a lease. */
	LEASE_GRANT(LeaseGrpc.getLeaseGrantMethod()),
	/** Revokes a lease. */
	LEASE_REVOKE(LeaseGrpc.getLeaseRevokeMethod()),
	/** Renews leases. Over gRPC, a fault affects the whole stream. */
	LEASE_KEEP_ALIVE(LeaseGrpc.getLeaseKeepAliveMethod()),
	/** Reads the time to live of a lease. */
	LEASE_TIME_TO_LIVE(LeaseGrpc.getLeaseTimeToLiveMethod()),

	/** Opens a watch. Over gRPC, a fault affects the whole stream. */
	WATCH(WatchGrpc.getWatchMethod()),
	/** Logs in; only over gRPC. */
	AUTHENTICATE(AuthGrpc.getAuthenticateMethod()),
	/** Returns the status of the server; only over gRPC. */
	STATUS(MaintenanceGrpc.getStatusMethod());

	private final String fullName;

	KvMethod(MethodDescriptor<?, ?> method) {
		this.fullName = method.getFullMethodName();
	}

	String fullName() {
		return this.fullName;
	}

}
