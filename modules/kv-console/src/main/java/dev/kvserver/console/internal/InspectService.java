package dev.kvserver.console.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.inspectpb.BackUpRequest;
import dev.kvserver.proto.inspectpb.BackupState;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.DifferenceResponse;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.HistoryResponse;
import dev.kvserver.proto.inspectpb.InspectGrpc;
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
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.ChangeReader;
import dev.kvserver.server.internal.store.mvcc.FolderReader;
import dev.kvserver.server.internal.store.mvcc.KeySearch;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.UndoReader;
import dev.kvserver.server.internal.store.mvcc.VisibleKeys;

/**
 * {@code inspectpb.Inspect}. It checks a request on the calling thread, and reads the
 * latest view on another one.
 */
final class InspectService extends InspectGrpc.InspectImplBase {

	private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final LimitedReads reads;

	private final MvccStore store;

	private final Lessor lessor;

	private final RevisionTimes times;

	private final Clock clock;

	private final InspectGrpc.AsyncService member;

	/**
	 * Creates the service.
	 * @param reads identifies callers and executes their requests
	 * @param store the keys
	 * @param lessor the leases
	 * @param times when revisions were applied
	 * @param clock limits the duration of a search, and says what has expired
	 * @param member implements Overview, Load and BackUp, which need the whole engine
	 */
	InspectService(LimitedReads reads, MvccStore store, Lessor lessor, RevisionTimes times, Clock clock,
			InspectGrpc.AsyncService member) {
		this.reads = reads;
		this.store = store;
		this.lessor = lessor;
		this.times = times;
		this.clock = clock;
		this.member = member;
	}

	@Override
	public void overview(OverviewRequest request, StreamObserver<OverviewResponse> observer) {
		this.member.overview(request, observer);
	}

	@Override
	public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
		if (accept(InspectChecks.fault(request), observer)) {
			this.member.load(request, observer);
		}
	}

	@Override
	public void backUp(BackUpRequest request, StreamObserver<BackupState> observer) {
		this.member.backUp(request, observer);
	}

	@Override
	public void children(ChildrenRequest request, StreamObserver<ChildrenResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> FolderReader.children(visible(caller), request));
	}

	@Override
	public void search(SearchRequest request, StreamObserver<SearchResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> {
			long beginNanos = this.clock.nanoTime();
			return KeySearch.search(this.store, new KeyRanges(caller.readable()), request,
					() -> this.clock.nanoTime() - beginNanos >= SEARCH_NANOS);
		});
	}

	@Override
	public void history(HistoryRequest request, StreamObserver<HistoryResponse> observer) {
		respond(InspectChecks.fault(request), observer,
				(caller) -> new ChangeReader(visible(caller)).history(request, this.times::period));
	}

	@Override
	public void difference(DifferenceRequest request, StreamObserver<DifferenceResponse> observer) {
		respond(InspectChecks.fault(request), observer, (caller) -> request.getUndo() ? undo(caller, request)
				: new ChangeReader(visible(caller)).difference(request));
	}

	private DifferenceResponse undo(CallerRanges caller, DifferenceRequest request) {
		return UndoReader.read(this.store, new KeyRanges(caller.readable()), request,
				(key) -> this.lessor.find(key.getLease()) != null, this.clock.now());
	}

	@Override
	public void leases(LeasesRequest request, StreamObserver<LeasesResponse> observer) {
		respond(InspectChecks.ofLimit(request.getLimit()), observer,
				(caller) -> LeaseListing.read(this.lessor, caller, request));
	}

	@Override
	public void queues(QueuesRequest request, StreamObserver<QueuesResponse> observer) {
		respond(InspectChecks.ofLimit(request.getLimit()), observer,
				(caller) -> QueueListing.read(visible(caller), request));
	}

	private VisibleKeys visible(CallerRanges caller) {
		return new VisibleKeys(this.store.view(), new KeyRanges(caller.readable()));
	}

	private <T extends Message> void respond(@Nullable String fault, StreamObserver<T> observer,
			Function<CallerRanges, T> read) {
		if (accept(fault, observer)) {
			this.reads.respond(observer, read);
		}
	}

	/** Ends the call if its request has a fault. */
	private static boolean accept(@Nullable String fault, StreamObserver<?> observer) {
		if (fault != null) {
			observer.onError(Status.INVALID_ARGUMENT.withDescription("kvserver: " + fault).asRuntimeException());
		}
		return fault == null;
	}

}
