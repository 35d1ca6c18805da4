package dev.kvserver.server.internal.engine.embedded;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.service.rpc.LateWatch;
import io.grpc.MethodDescriptor;

/**
 * The embedded store of a member that has not yet caught up after startup. All calls wait
 * at the gate, including writes, so that a write cannot overtake a watch that was opened
 * before it.
 */
public final class GatedKvStore extends ForwardingKvStore {

	private final KvStore store;

	private final StartGate gate;

	public GatedKvStore(KvStore store, StartGate gate) {
		this.store = store;
		this.gate = gate;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		CompletableFuture<T> result = new CompletableFuture<>();
		this.gate.await(Reader.of(() -> forward(send, result), result::completeExceptionally));
		return result;
	}

	private <T> void forward(Function<KvStore, CompletableFuture<T>> send, CompletableFuture<T> result) {
		Futures.onDone(send.apply(this.store), (response, failure) -> Futures.complete(result, response, failure));
	}

	/** A watch has no timeout, since the other members can start at any later time. */
	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		WaitingWatch watch = new WaitingWatch(request, listener);
		this.gate.awaitWithoutTimeout(watch.call);
		return watch;
	}

	private final class WaitingWatch extends LateWatch {

		private final Reader call;

		WaitingWatch(WatchCreateRequest request, WatchListener listener) {
			this.call = Reader.of(() -> opened(GatedKvStore.this.store.watch(request, listener)),
					(failure) -> listener.onEnded(EtcdError.STOPPED.exception()));
		}

		@Override
		public void close() {
			super.close();
			GatedKvStore.this.gate.remove(this.call);
		}

	}

}
