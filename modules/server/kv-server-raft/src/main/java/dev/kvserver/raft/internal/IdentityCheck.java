package dev.kvserver.raft.internal;

import java.util.function.Consumer;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.peer.PeerRefusal;
import dev.kvserver.raft.internal.peer.PeerService;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.support.loop.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this member still belongs to the cluster. It connects to all members, which
 * reject the connection if this member was removed while it was down. It also connects to
 * its own address, to detect another process that runs with a copy of its data.
 */
final class IdentityCheck implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(IdentityCheck.class);

	private final long memberId;

	private final StateMachine state;

	private final Leadership leadership;

	private final Peers peers;

	private final long intervalNanos;

	private final Consumer<RuntimeException> leave;

	private volatile boolean removed;

	private boolean left;

	private long checkedNanos;

	/**
	 * Creates the agent.
	 * @param memberId the id of this member
	 * @param state knows the members
	 * @param leadership the leadership
	 * @param peers the connections to the members
	 * @param intervalNanos the time between two checks
	 * @param leave called if this member must stop; must not block
	 */
	IdentityCheck(long memberId, StateMachine state, Leadership leadership, Peers peers, long intervalNanos,
			Consumer<RuntimeException> leave) {
		this.memberId = memberId;
		this.state = state;
		this.leadership = leadership;
		this.peers = peers;
		this.intervalNanos = intervalNanos;
		this.checkedNanos = System.nanoTime() - intervalNanos;
		this.leave = leave;
	}

	/**
	 * Called when another member has rejected a connection. Any thread. A cluster ID
	 * mismatch does not stop this member, since the other member may be the misconfigured
	 * one.
	 */
	void refused(long id, PeerRefusal refusal) {
		String reason = refusal.reason();
		// Startup scripts look for the "error" field that etcd logs.
		logger.atWarn()
			.addKeyValue("error", refusal.kind().isClusterMismatch() ? PeerService.OTHER_CLUSTER : reason)
			.log("Member {} rejects this one: {}", Long.toHexString(id), reason);
		if (refusal.kind() == PeerRefusal.Kind.REMOVED) {
			this.removed = true;
		}
		else if (refusal.kind() == PeerRefusal.Kind.OTHER_LEVEL) {
			this.leave.accept(new UnsupportedFormatException(reason,
					"The data is intact. Start this member with the release that the cluster runs."));
		}
	}

	@Override
	public int doWork() {
		long now = System.nanoTime();
		if (this.left || now - this.checkedNanos < this.intervalNanos) {
			return 0;
		}
		this.checkedNanos = now;
		this.state.members().forEach((member) -> this.peers.link(member.getID()).isReachable());
		// Keep running while there is a leader, which needs this member's vote to commit
		// the removal.
		if (this.removed && !this.leadership.hasLeader()) {
			leave(MembershipException.ofRemoved());
		}
		else if (this.peers.isDuplicated()) {
			leave(duplicate());
		}
		return 0;
	}

	private MembershipException duplicate() {
		Member self = MemberLists.find(this.state.members(), this.memberId);
		return (self != null) ? MembershipException.ofDuplicate(self.getName(), self.getPeerURLsList())
				: MembershipException.ofRemoved();
	}

	private void leave(MembershipException reason) {
		this.left = true;
		this.leave.accept(reason);
	}

}
