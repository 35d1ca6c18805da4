package dev.kvserver.server.internal.access;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.ProposingLeaseRevoker;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.support.loop.AgentRunner;

/**
 * Controls a server in tests, beyond what clients can do. Does not check permissions.
 * <p>
 * Thread-safe. Methods with a timeout block, and must not be called on threads of the
 * server.
 */
public final class KvTestControls {

	private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(20);

	private final Supplier<Engine> engine;

	private final Runnable connectionCloser;

	KvTestControls(Supplier<Engine> engine, Runnable connectionCloser) {
		this.engine = engine;
		this.connectionCloser = connectionCloser;
	}

	/**
	 * Waits until all work that was due when this was called is done: expired leases are
	 * revoked, expired tokens are removed, and events were sent to watchers. If a test
	 * moves the clock between two such calls, the effect is deterministic.
	 * @param timeout the maximum time to wait
	 * @throws KvTimeoutException if it takes longer
	 */
	public void settle(Duration timeout) {
		long deadline = System.nanoTime() + timeout.toNanos();
		List<Long> expired = List.of();
		do {
			if (System.nanoTime() - deadline > 0) {
				throw new KvTimeoutException("The server still has work to do");
			}
			awaitTurns(deadline);
			awaitLog(deadline);
			awaitTurns(deadline);
			List<Long> before = expired;
			expired = expiredLeases();
			if (!expired.isEmpty() && expired.equals(before)) {
				// Revoke the leases here: the lease thread waits for its next tick, which
				// a stopped clock never reaches.
				new ProposingLeaseRevoker(this.engine.get().proposer())
					.revoke(expired.stream().mapToLong(Long::longValue).toArray());
			}
		}
		while (!expired.isEmpty());
	}

	private List<Long> expiredLeases() {
		long nowNanos = this.engine.get().clock().nanoTime();
		return this.engine.get()
			.lessor()
			.leases()
			.stream()
			.filter((lease) -> lease.remainingNanos(nowNanos) == 0)
			.map(Lease::id)
			.toList();
	}

	private void awaitTurns(long deadline) {
		for (AgentRunner loop : this.engine.get().loops()) {
			// Wait for two iterations: the current one may predate this call.
			long target = loop.turns() + 2;
			loop.wakeUp();
			while (loop.turns() < target) {
				if (System.nanoTime() - deadline > 0) {
					throw new KvTimeoutException("The server still has work to do");
				}
				LockSupport.parkNanos(this, POLL_NANOS);
				loop.wakeUp();
			}
		}
	}

	/**
	 * Waits until all earlier proposals were applied, by revoking a lease that cannot
	 * exist.
	 */
	private void awaitLog(long deadline) {
		try {
			propose(InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.getDefaultInstance()).build(),
					LeaseRevokeResponse.class, Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
		}
		catch (EtcdException ex) {
			// The lease does not exist.
		}
	}

	/**
	 * Cancels the calls of {@code Lock} and {@code Campaign}, and waits for their end.
	 */
	void cancelAcquisitions(Duration timeout) {
		KvStore.await(this.engine.get().acquisitions().cancelAll(), timeout);
	}

	/**
	 * Returns all leases.
	 * @return the ids in no particular order
	 */
	public List<Long> leases() {
		return this.engine.get().lessor().leases().stream().map(Lease::id).toList();
	}

	/**
	 * Raises or disarms an alarm, and waits until this was applied.
	 * @param type the type of the alarm
	 * @param raised whether to raise it
	 * @param timeout the maximum time to wait
	 * @throws KvTimeoutException if it takes longer
	 */
	public void alarm(AlarmType type, boolean raised, Duration timeout) {
		AlarmRequest.AlarmAction action = raised ? AlarmRequest.AlarmAction.ACTIVATE
				: AlarmRequest.AlarmAction.DEACTIVATE;
		propose(AlarmStore.request(action, type, this.engine.get().data().memberId()), AlarmResponse.class, timeout);
	}

	/**
	 * Whether an alarm is active.
	 * @param type the type of the alarm
	 * @return {@code true} if it is active
	 */
	public boolean hasAlarm(AlarmType type) {
		return !this.engine.get().alarms().active(type).isEmpty();
	}

	/**
	 * Closes all connections to the port without notice, like a network failure. Does not
	 * wait.
	 */
	public void cutConnections() {
		this.connectionCloser.run();
	}

	/**
	 * Disconnects the server from all other members of its cluster, like a network
	 * partition, or connects it again. Clients stay connected. Does not wait, and has no
	 * effect on a single server. With the autopilot, a server without a leader can still
	 * pass the calls of its application to other members.
	 * @param isolated whether to disconnect it
	 */
	public void isolate(boolean isolated) {
		this.engine.get().consensus().isolate(isolated);
	}

	private <T extends Message> void propose(InternalRaftRequest request, Class<T> type, Duration timeout) {
		KvStore.await(FutureCompletion.of(type, (done) -> this.engine.get().proposer().propose(request, done)),
				timeout);
	}

}
