package dev.kvserver.console.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.DifferenceResponse;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.HistoryResponse;
import dev.kvserver.proto.inspectpb.LeasesRequest;
import dev.kvserver.proto.inspectpb.LeasesResponse;
import dev.kvserver.proto.inspectpb.LoadRequest;
import dev.kvserver.proto.inspectpb.LoadResponse;
import dev.kvserver.proto.inspectpb.OverviewRequest;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.QueuesResponse;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.inspectpb.SearchResponse;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.BackUpService;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.browse.ChangeReader;
import dev.kvserver.server.internal.store.mvcc.browse.FolderReader;
import dev.kvserver.server.internal.store.mvcc.browse.KeySearch;
import dev.kvserver.server.internal.store.mvcc.browse.UndoReader;
import dev.kvserver.server.internal.store.mvcc.browse.VisibleKeys;
import dev.kvserver.server.report.KvBackupStatus;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * {@code inspectpb.Inspect}. It checks a request on the calling thread, and reads the
 * latest view on another one.
 */
final class InspectService extends BackUpService {

	private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Engine engine;

	private final MemberInspection member;

	/** Identifies callers and executes their requests. */
	private final LimitedReads reads;

	private final LimitedReads overviews;

	InspectService(Engine engine, MemberInspection member) {
		super(engine);
		this.engine = engine;
		this.member = member;
		this.reads = new LimitedReads(engine.auth().authorizer(), engine.workers().inspection(), engine.memory());
		this.overviews = new LimitedReads(engine.auth().authorizer(), engine.workers().overviews(), engine.memory());
	}

	/**
	 * Each open page repeats this call once a second. It has its own thread, so that it
	 * does not wait behind searches, and cannot keep the metrics from being scraped.
	 */
	@Override
	public void overview(OverviewRequest request, StreamObserver<OverviewResponse> observer) {
		this.overviews.respond(observer, (caller) -> {
			OverviewResponse.Builder response = this.member.overview(caller);
			KvBackupStatus backups = caller.root() ? this.engine.backupStatus() : null;
			return ((backups != null) ? response.setBackup(backup(backups)) : response).build();
		});
	}

	/** The interceptor has checked that the caller has the role root. */
	@Override
	public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> this.member.load(request));
	}

	@Override
	public void children(ChildrenRequest request, StreamObserver<ChildrenResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> FolderReader.children(visible(caller), request));
	}

	@Override
	public void search(SearchRequest request, StreamObserver<SearchResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> {
			long beginNanos = this.engine.clock().nanoTime();
			return KeySearch.search(this.engine.store(), new KeyRanges(caller.readable()), request,
					() -> this.engine.clock().nanoTime() - beginNanos >= SEARCH_NANOS);
		});
	}

	@Override
	public void history(HistoryRequest request, StreamObserver<HistoryResponse> observer) {
		respond(InspectChecks.fault(request), observer,
				(caller) -> new ChangeReader(visible(caller)).history(request, this.engine.revisionTimes()::period));
	}

	@Override
	public void difference(DifferenceRequest request, StreamObserver<DifferenceResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> request.getUndo() ? undo(caller, request)
				: new ChangeReader(visible(caller)).difference(request));
	}

	private DifferenceResponse undo(CallerRanges caller, DifferenceRequest request) {
		return UndoReader.read(this.engine.store(), new KeyRanges(caller.readable()), request,
				(key) -> this.engine.lessor().find(key.getLease()) != null, this.engine.clock().now());
	}

	@Override
	public void leases(LeasesRequest request, StreamObserver<LeasesResponse> observer) {
		respond(InspectChecks.ofLimit(request.getLimit()), observer,
				(caller) -> LeaseListing.read(this.engine.lessor(), caller, request));
	}

	@Override
	public void queues(QueuesRequest request, StreamObserver<QueuesResponse> observer) {
		respond(InspectChecks.ofLimit(request.getLimit()), observer,
				(caller) -> QueueListing.read(visible(caller), request));
	}

	private VisibleKeys visible(CallerRanges caller) {
		return new VisibleKeys(this.engine.store().view(), new KeyRanges(caller.readable()));
	}

	/** Ends the call at once if its request has a fault. */
	private <T extends Message> void respond(@Nullable String fault, StreamObserver<T> observer,
			Function<CallerRanges, T> read) {
		if (fault != null) {
			observer.onError(Status.INVALID_ARGUMENT.withDescription("kvserver: " + fault).asRuntimeException());
			return;
		}
		this.reads.respond(observer, read);
	}

}
