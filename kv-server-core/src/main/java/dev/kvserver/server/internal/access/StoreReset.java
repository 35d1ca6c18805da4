package dev.kvserver.server.internal.access;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;

/**
 * Resets a server or a cluster between tests, for all fixtures. Thread-safe. Its methods
 * block, and must not be called on threads of a server.
 */
public final class StoreReset {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private StoreReset() {
	}

	/**
	 * Cancels the calls that wait for a lock or a leadership, deletes all keys and
	 * leases, and disarms the alarms.
	 * @param store the store of the leader
	 * @param members the controls of all running servers, including the leader
	 */
	public static void run(KvStore store, List<KvTestControls> members) {
		// Cancel waiting calls first: as in etcd, a waiting candidate would win when the
		// keys are deleted.
		members.forEach((member) -> member.cancelAcquisitions(TIMEOUT));
		disarm(members, AlarmType.CORRUPT);
		// Delete the keys before the leases, since revoking the leases one by one would
		// pass locks on to waiters.
		long revision = KvStore.await(store.deleteRange(Requests.deletePrefix(ByteString.EMPTY)), TIMEOUT)
			.getHeader()
			.getRevision();
		for (long lease : members.stream().flatMap((member) -> member.leases().stream()).distinct().toList()) {
			awaitIgnoring(EtcdError.LEASE_NOT_FOUND, store.leaseRevoke(Requests.leaseRevoke(lease)));
		}
		if (members.stream().anyMatch((member) -> member.hasAlarm(AlarmType.NOSPACE))) {
			// Compact first, or the size of the history would raise the alarm again.
			compact(store, revision);
			disarm(members, AlarmType.NOSPACE);
		}
	}

	/** Discards the history before a revision, unless that was done already. */
	public static void compact(KvStore store, long revision) {
		CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
		awaitIgnoring(EtcdError.COMPACTED, store.compact(request));
	}

	private static void disarm(List<KvTestControls> members, AlarmType alarm) {
		if (members.stream().anyMatch((member) -> member.hasAlarm(alarm))) {
			members.forEach((member) -> member.alarm(alarm, false, TIMEOUT));
		}
	}

	/**
	 * Waits for a response, and ignores the given error, which means that the request had
	 * nothing left to do.
	 */
	private static void awaitIgnoring(EtcdError harmless, CompletableFuture<?> response) {
		try {
			KvStore.await(response, TIMEOUT);
		}
		catch (EtcdException ex) {
			if (ex.error() != harmless) {
				throw ex;
			}
		}
	}

}
