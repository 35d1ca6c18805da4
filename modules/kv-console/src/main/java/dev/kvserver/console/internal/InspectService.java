package dev.kvserver.console.internal;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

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
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.QueuesResponse;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.inspectpb.SearchResponse;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.ChangeReader;
import dev.kvserver.server.internal.store.mvcc.FolderReader;
import dev.kvserver.server.internal.store.mvcc.KeySearch;
import dev.kvserver.server.internal.store.mvcc.UndoReader;
import dev.kvserver.server.internal.store.mvcc.VisibleKeys;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;

/**
 * {@code inspectpb.Inspect}. It checks a request on the calling thread, and reads the
 * latest view on another one.
 */
final class InspectService extends MemberInspection {

	private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	InspectService(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls,
			Supplier<@Nullable KvClusterStatus> cluster) {
		super(options, engine, clientUrls, cluster);
	}

	@Override
	public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
		if (accept(InspectChecks.fault(request), observer)) {
			super.load(request, observer);
		}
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
