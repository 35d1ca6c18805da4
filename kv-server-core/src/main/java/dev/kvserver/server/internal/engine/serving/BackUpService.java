package dev.kvserver.server.internal.engine.serving;

import com.google.common.base.Throwables;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.inspectpb.BackUpRequest;
import dev.kvserver.proto.inspectpb.BackupState;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.report.KvBackupStatus;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * Implements the Inspect service's {@code BackUp} method, which {@code KvAdmin} needs
 * even without the console.
 */
public class BackUpService extends InspectGrpc.InspectImplBase {

	private final Engine engine;

	public BackUpService(Engine engine) {
		this.engine = engine;
	}

	/**
	 * The interceptor has checked that the caller has the role root. The barrier waits
	 * for the writes that other members have acknowledged.
	 */
	@Override
	public void backUp(BackUpRequest request, StreamObserver<BackupState> observer) {
		BackupDriver.Running backups = this.engine.backups();
		if (backups == null) {
			fail(observer, Status.FAILED_PRECONDITION,
					"there is no location for backups. Set 'kv.backup.location' (etcd: --backup-location)");
			return;
		}
		this.engine.barrier()
			.await(ReadBarrier.Reader.of(() -> backUpAsLeader(backups, observer),
					(failure) -> observer.onError(Statuses.of(failure))));
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both results are handled
	private void backUpAsLeader(BackupDriver.Running backups, StreamObserver<BackupState> observer) {
		Leadership leadership = this.engine.consensus().leadership();
		if (!leadership.isLeading()) {
			Member leader = this.engine.membership().member(leadership.leaderId());
			fail(observer, Status.FAILED_PRECONDITION,
					"only the leader makes backups" + ((leader != null) ? ". Ask " + describe(leader) : ""));
			return;
		}
		backups.backUp().whenComplete((status, failure) -> {
			if (failure != null) {
				fail(observer, Status.UNAVAILABLE,
						"the backup has failed. " + Throwables.getRootCause(failure).getMessage());
			}
			else {
				observer.onNext(backup(status));
				observer.onCompleted();
			}
		});
	}

	private static String describe(Member member) {
		return member.getName()
				+ ((member.getClientURLsCount() > 0) ? " at " + String.join(", ", member.getClientURLsList()) : "");
	}

	private static void fail(StreamObserver<?> observer, Status status, String reason) {
		observer.onError(status.withDescription("kvserver: " + reason).asRuntimeException());
	}

	protected static BackupState backup(KvBackupStatus status) {
		return BackupState.newBuilder()
			.setLocation(status.location())
			.setArchivedRevision(status.archivedRevision())
			.setUnarchivedMillis(status.unarchived().toMillis())
			.setSnapshotMillis((status.lastSnapshot() != null) ? status.lastSnapshot().toEpochMilli() : 0)
			.setVerifiedMillis((status.lastVerified() != null) ? status.lastVerified().toEpochMilli() : 0)
			.addAllProblems(status.problems())
			.build();
	}

}
