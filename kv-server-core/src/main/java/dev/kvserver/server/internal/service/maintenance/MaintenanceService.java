package dev.kvserver.server.internal.service.maintenance;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.DefragmentRequest;
import dev.kvserver.proto.etcdserverpb.DefragmentResponse;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeResponse;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.HashRequest;
import dev.kvserver.proto.etcdserverpb.HashResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.metrics.Histogram;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** {@code etcdserverpb.Maintenance} (etcd-contract section 2.12). */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {

	private final String version;

	private final MaintenanceComponents state;

	private final Proposer proposer;

	private final ResponseHeaders headers;

	private final Executor jobs;

	private final SnapshotStreams snapshots;

	private final Downgrades downgrades;

	/**
	 * Creates the service.
	 * @param version the reported version
	 * @param state the components of this member
	 * @param proposer adds requests to the log
	 * @param headers creates response headers
	 * @param jobs runs long operations one at a time; bounded, may reject them
	 * @param snapshots executes Snapshot calls
	 */
	public MaintenanceService(String version, MaintenanceComponents state, Proposer proposer, ResponseHeaders headers,
			Executor jobs, SnapshotStreams snapshots) {
		this.version = version;
		this.state = state;
		this.proposer = proposer;
		this.headers = headers;
		this.jobs = jobs;
		this.snapshots = snapshots;
		this.downgrades = new Downgrades(state.membership().version(), state.consensus(), headers);
	}

	@Override
	public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
		this.state.large().respond(new UnaryCompletion<>(observer), this::status);
	}

	private StatusResponse status() {
		StoreView view = this.state.store().view();
		ResponseHeader header = this.headers.current();
		StatusResponse.Builder response = StatusResponse.newBuilder()
			.setHeader(header)
			.setVersion(this.version)
			.setDbSize(this.state.storage().sizeBytes())
			.setDbSizeInUse(this.state.store().sizeInUseBytes())
			.setDbSizeQuota(this.state.quota().reportedBytes())
			.setLeader(this.state.consensus().leadership().leaderId())
			.setRaftAppliedIndex(this.state.consensus().appliedIndex(view.appliedIndex()))
			.setRaftIndex(this.state.consensus().committedIndex())
			.setRaftTerm(header.getRaftTerm())
			.setStorageVersion(this.state.membership().version().now().toString())
			.setDowngradeInfo(this.state.membership().version().plan())
			.setIsLearner(this.state.membership().isLearner());
		if (!this.state.consensus().leadership().hasLeader()) {
			response.addErrors(EtcdError.NO_LEADER.text());
		}
		else if (!this.state.gate().isOpen()) {
			response.addErrors(StartGate.CATCHING_UP);
		}
		for (AlarmMember alarm : this.state.alarms().active(AlarmType.NONE)) {
			response.addErrors(text(alarm));
		}
		return response.build();
	}

	/** The text format of protobuf for Go, which omits zero fields. */
	private static String text(AlarmMember alarm) {
		String member = (alarm.getMemberID() != 0) ? "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " "
				: "";
		return member + "alarm:" + alarm.getAlarm().name();
	}

	/** Rejects unknown alarm types, which must not be written to the log. */
	@Override
	public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
		if (request.getAlarm() == AlarmType.UNRECOGNIZED) {
			observer.onError(Statuses.of(EtcdError.UNKNOWN_METHOD.exception()));
			return;
		}
		switch (request.getAction()) {
			case GET -> {
				UnaryCompletion<AlarmResponse> completion = new UnaryCompletion<>(observer);
				this.state.consensus()
					.readIndex(RequestStep.afterLoggedRead(completion,
							() -> this.state.large()
								.respond(completion,
										() -> AlarmResponse.newBuilder()
											.setHeader(this.headers.current())
											.addAllAlarms(this.state.alarms().active(request.getAlarm()))
											.build())));
			}
			case ACTIVATE, DEACTIVATE -> this.proposer
				.propose(InternalRaftRequest.newBuilder().setAlarm(request).build(), new UnaryCompletion<>(observer));
			case UNRECOGNIZED -> observer.onError(Statuses.of(EtcdError.UNKNOWN_METHOD.exception()));
		}
	}

	/** The database is compacted in steps and remains available. */
	@Override
	public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
		later(new UnaryCompletion<>(observer), () -> {
			this.state.store().metrics().maintenance().defragment(this.state.storage()::defragment);
			return DefragmentResponse.getDefaultInstance();
		});
	}

	/** Used by etcd's tests. Buckets are hashed in the order of etcd's database file. */
	@Override
	public void hash(HashRequest request, StreamObserver<HashResponse> observer) {
		later(new UnaryCompletion<>(observer), () -> {
			long begin = Histogram.begin();
			int hash = StorageHash.of(this.state.storage());
			this.state.store().metrics().hashes().end(begin);
			return HashResponse.newBuilder().setHeader(this.headers.current()).setHash(hash).build();
		});
	}

	@Override
	public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> observer) {
		this.downgrades.handle(request, new UnaryCompletion<>(observer));
	}

	@Override
	public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> observer) {
		UnaryCompletion<MoveLeaderResponse> completion = new UnaryCompletion<>(observer);
		Consensus consensus = this.state.consensus();
		Member target = this.state.membership().member(request.getTargetID());
		if (!consensus.leadership().isLeading()) {
			completion.failed(EtcdError.NOT_LEADER.exception());
		}
		else if (target == null || target.getIsLearner()) {
			completion.failed(EtcdError.BAD_LEADER_TRANSFEREE.exception());
		}
		else if (target.getID() == consensus.leadership().leaderId()) {
			completion.done(MoveLeaderResponse.getDefaultInstance());
		}
		else {
			consensus.transferLeadership(target.getID(),
					UnaryCompletion.replacing(MoveLeaderResponse::getDefaultInstance, completion));
		}
	}

	@Override
	public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
		later(new UnaryCompletion<>(observer), () -> hash(request));
	}

	@Override
	public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
		this.snapshots.start((ServerCallStreamObserver<SnapshotResponse>) observer);
	}

	private void later(UnaryCompletion<?> completion, Supplier<Message> work) {
		RequestStep.on(this.jobs, completion, () -> completion.done(work.get()));
	}

	private HashKVResponse hash(HashKVRequest request) {
		KvHash hash = this.state.store().hash(request.getRevision());
		ResponseHeader.Builder header = ResponseHeader.newBuilder().setRevision(hash.currentRevision());
		return HashKVResponse.newBuilder()
			.setHeader(this.headers.complete(header))
			.setHash(hash.hash())
			.setCompactRevision(hash.compactRevision())
			.setHashRevision(hash.revision())
			.build();
	}

}
