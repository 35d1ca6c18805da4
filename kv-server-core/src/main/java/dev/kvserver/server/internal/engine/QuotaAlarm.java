package dev.kvserver.server.internal.engine;

import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * Raises the NOSPACE alarm when the quota is exceeded, or when a member of a cluster has
 * no space or memory left. All members then reject writes until clients disarm the alarm.
 * Any thread; does not block.
 */
final class QuotaAlarm implements Runnable {

	private static final Logger logger = LimitedLogger.getLogger(QuotaAlarm.class);

	private final AlarmStore alarms;

	private final Proposer proposer;

	private final long memberId;

	/** Whether the alarm was proposed and not applied yet. */
	private final AtomicBoolean raising = new AtomicBoolean();

	QuotaAlarm(AlarmStore alarms, Proposer proposer, long memberId) {
		this.alarms = alarms;
		this.proposer = proposer;
		this.memberId = memberId;
	}

	/** Returns the alarm of this member. */
	AlarmMember member() {
		return AlarmMember.newBuilder().setMemberID(this.memberId).setAlarm(AlarmType.NOSPACE).build();
	}

	@Override
	public void run() {
		if (!this.alarms.isStored(AlarmType.NOSPACE) && this.raising.compareAndSet(false, true)) {
			logger.warn(
					"There is no space left. A NOSPACE alarm is raised, and writes are rejected until it is disarmed");
			AlarmRequest raise = AlarmRequest.newBuilder()
				.setAction(AlarmRequest.AlarmAction.ACTIVATE)
				.setMemberID(this.memberId)
				.setAlarm(AlarmType.NOSPACE)
				.build();
			FutureCompletion<AlarmResponse> raised = new FutureCompletion<>(AlarmResponse.class);
			this.proposer.propose(InternalRaftRequest.newBuilder().setAlarm(raise).build(), raised);
			raised.onDone(() -> this.raising.set(false));
		}
	}

}
