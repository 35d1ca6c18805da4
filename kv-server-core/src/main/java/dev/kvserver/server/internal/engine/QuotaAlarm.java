package dev.kvserver.server.internal.engine;

import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * Raises the NOSPACE alarm when the quota is exceeded, or when a member of a cluster has
 * no space or memory left. All members then reject writes until the alarm is disarmed.
 * Any thread; does not block.
 */
final class QuotaAlarm implements Runnable {

	private static final Logger logger = LimitedLogger.getLogger(QuotaAlarm.class);

	private static final String LIMITS = HeapQuota.Source.QUOTA.setting() + ", the heap or the disk";

	private final AlarmStore alarms;

	private final Proposer proposer;

	private final long memberId;

	/** Whether {@link #disarm()} is called when there is space again. */
	private final boolean selfEnding;

	/** Whether a change of the alarm was proposed and not applied yet. */
	private final AtomicBoolean changing = new AtomicBoolean();

	/**
	 * Whether the alarm was raised because of a lack of space, rather than by a client.
	 */
	private volatile boolean own;

	QuotaAlarm(AlarmStore alarms, Proposer proposer, long memberId, boolean selfEnding) {
		this.selfEnding = selfEnding;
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
		if (!this.alarms.isStored(AlarmType.NOSPACE) && this.changing.compareAndSet(false, true)) {
			logger.warn("There is no space left. A NOSPACE alarm is raised, and writes are rejected until {}",
					this.selfEnding ? "keys are deleted, or " + LIMITS + " is larger" : "it is disarmed");
			this.own = true;
			propose(AlarmRequest.AlarmAction.ACTIVATE);
		}
	}

	/**
	 * Takes over an alarm that was raised before startup. Called when the state is up to
	 * date.
	 */
	void adopt() {
		if (this.alarms.isStored(member())) {
			this.own = true;
		}
		if (this.alarms.isStored(AlarmType.NOSPACE)) {
			logger.warn("The alarm NOSPACE is active. It ends when there is space again. "
					+ "If it stays, delete keys or increase {}, and run 'etcdctl alarm disarm'", LIMITS);
		}
	}

	/** Disarms this member's alarm, unless a client has raised it. */
	void disarm() {
		if (this.own && this.alarms.isStored(member()) && this.changing.compareAndSet(false, true)) {
			logger.info("There is space again. The NOSPACE alarm is disarmed");
			propose(AlarmRequest.AlarmAction.DEACTIVATE);
		}
	}

	private void propose(AlarmRequest.AlarmAction action) {
		this.proposer.propose(AlarmStore.request(action, AlarmType.NOSPACE, this.memberId),
				Completion.of((response) -> {
					this.own = action == AlarmRequest.AlarmAction.ACTIVATE;
					this.changing.set(false);
				}, (failure) -> this.changing.set(false)));
	}

}
