package dev.kvserver.conformance.cluster;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;

/** The members of a Raft cluster as processes, and the network between them. */
final class ProcessCluster extends ServerGroup {

	private final PeerNetwork network;

	private final List<MemberProcess> members = new ArrayList<>();

	ProcessCluster(int size) {
		super(size);
		this.network = PeerNetwork.open(size);
		for (int i = 0; i < size; i++) {
			this.members.add(new MemberProcess(PeerNetwork.name(i), this.network.host(i), this.network.initialCluster(),
					this.network.hosts(i)));
		}
	}

	PeerNetwork network() {
		return this.network;
	}

	@Override
	MemberProcess member(int member) {
		return this.members.get(member);
	}

	@Override
	Connection launch(int member) {
		member(member).start();
		return new Connection(member(member).port());
	}

	/** Starts a member that may refuse to start, and returns whether it listens. */
	boolean tryStart(int member) {
		try {
			start(member);
			return true;
		}
		catch (AssertionError ex) {
			return false;
		}
	}

	/** Returns a number of members: the given one, followed by random others. */
	List<Integer> group(int first, int size, Dice dice) {
		List<Integer> group = new ArrayList<>(List.of(first));
		List<Integer> rest = new ArrayList<>(others(first));
		while (group.size() < size) {
			group.add(rest.remove(dice.below(rest.size())));
		}
		return group;
	}

	/**
	 * Asks one member to transfer the leadership to another one, and ignores a failure.
	 */
	void moveLeader(int from, int to) {
		succeeds(from, (channel) -> {
			long target = status(connection(to).channel()).getHeader().getMemberId();
			maintenance(channel).moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
		});
	}

	@Override
	public void close() {
		super.close();
		this.network.close();
	}

}
