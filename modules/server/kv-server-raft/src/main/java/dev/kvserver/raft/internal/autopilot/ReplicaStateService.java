package dev.kvserver.raft.internal.autopilot;

import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.replicapb.DescribeRequest;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaGrpc;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.RaftConsensus;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * The state of this replica, and the service that reports it to the other replicas.
 * Thread-safe. Does not block, unless stated otherwise.
 */
final class ReplicaStateService extends ReplicaGrpc.ReplicaImplBase {

	private final CurrentEngine current;

	private final MemberLifecycle lifecycle;

	private final ReplicaState configured;

	private final ReplicaCalls calls = new ReplicaCalls(() -> serving() != null);

	/** The entry that this member must have applied to count as current. */
	private volatile long requiredIndex;

	private volatile @Nullable MemberProgress progress;

	private volatile boolean progressRead;

	/** The committed index of the leader in the last round, 0 if it had none. */
	private long committedIndex;

	ReplicaStateService(CurrentEngine current, MemberLifecycle lifecycle) {
		this.current = current;
		this.lifecycle = lifecycle;
		this.configured = configured(current.options(), new SecureRandom().nextLong()).toBuilder()
			.setBuild(current.opener().build().encode())
			.build();
	}

	/** Returns the part of the state that follows from the options. */
	static ReplicaState configured(KvServerOptions options, long process) {
		Map<String, List<String>> voters = requireNonNull(options.cluster().peers()).initialMembers();
		Map<String, List<String>> spares = requireNonNull(options.cluster().autopilot()).spares();
		ReplicaState.Builder state = ReplicaState.newBuilder()
			.setPlace(place(options.name(), options.cluster().peerUrls()))
			.setToken(options.cluster().token())
			.setProcess(process);
		// A replica that is in neither list uses the lists only for discovery.
		if (voters.containsKey(options.name()) || spares.containsKey(options.name())) {
			state.addAllVoters(places(voters)).addAllSpares(places(spares));
		}
		return state.build();
	}

	private static List<Place> places(Map<String, List<String>> urls) {
		return urls.entrySet().stream().map((each) -> place(each.getKey(), each.getValue())).toList();
	}

	private static Place place(String name, List<String> urls) {
		return Place.newBuilder().setName(name).addAllPeerUrls(EtcdUrl.ofMember(urls)).build();
	}

	ReplicaCalls calls() {
		return this.calls;
	}

	@Override
	public void describe(DescribeRequest request, StreamObserver<ReplicaState> response) {
		response.onNext(get());
		response.onCompleted();
	}

	ReplicaState get() {
		ReplicaState.Builder state = this.configured.toBuilder();
		this.lifecycle.describe(state);
		Engine engine = this.current.get();
		if (engine != null) {
			state.setClusterId(engine.data().clusterId())
				.setMemberId(engine.data().memberId())
				.setHasData(state.getHasData() || engine.consensus().leadership().hasLeader());
		}
		state.setLastRead(this.progressRead);
		MemberProgress known = this.progress;
		if (known != null) {
			state.setLastTerm(known.lastTerm())
				.setLastIndex(known.lastIndex())
				.setCommittedIndex(known.committedIndex())
				.setLogId(known.history().confirmed() ? known.history().id() : 0);
		}
		if (engine != null && engine.isUp()) {
			describe(engine, state);
		}
		return state.build();
	}

	private void describe(Engine engine, ReplicaState.Builder state) {
		Leadership leadership = engine.consensus().leadership();
		// A new leader's member list is only current once it has applied its log.
		boolean led = leadership.hasLeader() && engine.hasCaughtUp() && engine.membership().isBootstrapped();
		state.setRunning(true)
			.setHistory((state.getHasData() || led) ? ((RaftConsensus) engine.consensus()).history().epochs()
					: state.getHistory())
			.setLastWriteMillis(engine.revisionTimes().lastWrite().toEpochMilli())
			.setHasData(state.getHasData() || led)
			.setCurrent(led && isCurrent(engine))
			.setServing(this.calls.isServing())
			.setShortage(engine.quota().shortage())
			.setLeaderId(led ? leadership.leaderId() : Leadership.NO_LEADER)
			.setTerm(leadership.term())
			.setFormatLevel(engine.data().format().active())
			.setCommittedIndex(engine.consensus().committedIndex())
			.setAppliedIndex(appliedIndex(engine))
			.addAllMembers(engine.membership().members())
			.addAllRemovedIds(engine.membership().removed());
	}

	private static long appliedIndex(Engine engine) {
		return engine.consensus().appliedIndex(engine.store().view().appliedIndex());
	}

	/** Runs for each call. The store is asked first, since the consensus takes a lock. */
	private boolean isCurrent(Engine engine) {
		long required = this.requiredIndex;
		return engine.isUp() && engine.hasCaughtUp()
				&& (engine.store().view().appliedIndex() >= required || appliedIndex(engine) >= required);
	}

	/** Returns the engine if it can serve calls without a delay. */
	@Nullable Engine serving() {
		Engine engine = this.current.get();
		return (engine != null && isCurrent(engine) && !engine.membership().isLearner()) ? engine : null;
	}

	/**
	 * Processes the result of a polling round. A member is behind if it has not applied
	 * the leader's commit index from the previous round, or if it does not follow that
	 * leader. One thread; blocks on the disk.
	 */
	void update(ClusterView view) {
		ReplicaState leader = view.leader();
		boolean follows = leader != null && leader.getMemberId() == view.self().getLeaderId();
		if (leader == null || ClusterView.leads(view.self())) {
			this.requiredIndex = 0;
		}
		else if (!follows && view.self().getRunning() && !hasLeader()) {
			this.requiredIndex = Long.MAX_VALUE;
		}
		else {
			this.requiredIndex = (this.committedIndex > 0) ? this.committedIndex : leader.getCommittedIndex();
		}
		this.committedIndex = follows ? requireNonNull(leader).getCommittedIndex() : 0;
		if (leader == null) {
			this.progress = this.lifecycle.progress();
		}
		this.progressRead = leader == null;
	}

	private boolean hasLeader() {
		Engine engine = this.current.get();
		return engine != null && engine.consensus().leadership().hasLeader();
	}

}
