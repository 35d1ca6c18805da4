package dev.kvserver.server.internal.service.rpc;

import java.util.Set;

import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import org.jspecify.annotations.Nullable;

/** Knows which calls of etcd's services may change something. */
public final class Changes {

	/** The only method of the service Inspect that does more than read. */
	public static final String BACK_UP = "inspectpb.Inspect/BackUp";

	/** The services with methods that change something. */
	private static final Set<String> SERVICES = Set.of("etcdserverpb.KV", "etcdserverpb.Lease", "etcdserverpb.Cluster",
			"etcdserverpb.Maintenance", "etcdserverpb.Auth", "v3electionpb.Election", "v3lockpb.Lock");

	/** Their read-only methods. Names are unique among these services. */
	private static final Set<String> READS = Set.of("Range", "RangeStream", "LeaseKeepAlive", "LeaseTimeToLive",
			"LeaseLeases", "MemberList", "Status", "Hash", "HashKV", "AuthStatus", "UserGet", "UserList", "RoleGet",
			"RoleList", "Leader", "Observe");

	/** Methods that change no data, but give the caller much. */
	private static final Set<String> SENSITIVE = Set.of("etcdserverpb.Auth/Authenticate",
			"etcdserverpb.Maintenance/Snapshot");

	private Changes() {
	}

	/** Whether some requests of a method change something, or are sensitive. */
	static boolean isAudited(String method) {
		int slash = method.lastIndexOf('/');
		return method.equals(BACK_UP)
				|| (SERVICES.contains(method.substring(0, slash)) && !READS.contains(method.substring(slash + 1)));
	}

	/** Whether some requests of a method change something. */
	static boolean mayChange(String method) {
		return isAudited(method) && !SENSITIVE.contains(method);
	}

	/** Whether a call changes nothing. */
	public static boolean isRead(String method, @Nullable Object request) {
		return !mayChange(method) || isRead(request);
	}

	/** Whether a request of such a method only reads. */
	static boolean isRead(@Nullable Object request) {
		if (request instanceof AlarmRequest alarm) {
			return alarm.getAction() == AlarmRequest.AlarmAction.GET;
		}
		return request instanceof TxnRequest txn && TxnReader.isReadOnly(txn);
	}

}
