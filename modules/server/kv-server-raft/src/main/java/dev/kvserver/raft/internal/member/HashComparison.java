package dev.kvserver.raft.internal.member;

import java.util.concurrent.Executor;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * Runs on the leader, and compares other members' data with the leader's. Raises the
 * CORRUPT alarm for a member whose data differs, as etcd does.
 */
public final class HashComparison {

	private static final Logger logger = LimitedLogger.getLogger(HashComparison.class);

	/** The data of this member. */
	private final MvccStore store;

	/** The active alarms. */
	private final AlarmStore alarms;

	/** Proposes the alarm. */
	private final Proposer proposer;

	/** Computes hashes, which can take minutes. */
	private final Executor jobs;

	public HashComparison(MvccStore store, AlarmStore alarms, Proposer proposer, Executor jobs) {
		this.store = store;
		this.alarms = alarms;
		this.proposer = proposer;
		this.jobs = jobs;
	}

	/**
	 * Compares a hash. This member must have applied all entries that the other one had
	 * applied.
	 */
	public void compare(HashKVResponse other, Completion completion) {
		RequestStep.on(this.jobs, completion, () -> {
			AlarmMember alarm = AlarmMember.newBuilder()
				.setMemberID(other.getHeader().getMemberId())
				.setAlarm(AlarmType.CORRUPT)
				.build();
			if (this.alarms.active(AlarmType.CORRUPT).contains(alarm) || !isCorrupt(other)) {
				completion.done(EmptyResponse.getDefaultInstance());
				return;
			}
			this.proposer.propose(
					AlarmStore.request(AlarmRequest.AlarmAction.ACTIVATE, alarm.getAlarm(), alarm.getMemberID()),
					UnaryCompletion.replacing(EmptyResponse::getDefaultInstance, completion));
		});
	}

	private boolean isCorrupt(HashKVResponse other) {
		String member = Long.toHexString(other.getHeader().getMemberId());
		KvHash own;
		try {
			own = this.store.computeHash(other.getHashRevision());
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.FUTURE_REV) {
				// The revision has been compacted since the member computed its hash.
				return false;
			}
			logger.error("Member {} has revision {}, which the leader does not have", member, other.getHashRevision());
			return true;
		}
		// Hashes of history that was compacted differently are not comparable.
		boolean corrupt = own.compactRevision() == other.getCompactRevision() && own.hash() != other.getHash();
		if (corrupt) {
			logger.error(
					"The data of member {} differs from that of the leader at revision {}: its hash is {} and "
							+ "not {}",
					member, own.revision(), Integer.toUnsignedString(other.getHash()),
					Integer.toUnsignedString(own.hash()));
		}
		return corrupt;
	}

}
