package dev.kvserver.server.internal.service.rpc;

import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Sends the outcome of a request to the caller of a unary method.
 *
 * @param <T> the type of the response
 */
public final class UnaryCompletion<T extends Message> implements Completion {

	private final StreamObserver<T> caller;

	private final Context context = Context.current();

	private final @Nullable ResponseHolder holder = ResponseHolder.current();

	/** Must be called in the gRPC context of the call. */
	public UnaryCompletion(StreamObserver<T> caller) {
		this.caller = caller;
	}

	/**
	 * Replaces the response that was created when the request was applied.
	 * @param response creates the response to send
	 * @param completion receives that response, or the failure
	 */
	public static Completion replacing(Supplier<Message> response, Completion completion) {
		return Completion.of((applied) -> completion.done(response.get()), completion::failed);
	}

	@Override
	@SuppressWarnings("unchecked") // applying a request creates its response type
	public void done(Message response) {
		this.caller.onNext((T) response);
		this.caller.onCompleted();
	}

	@Override
	public void done(Message response, ResponseMemory taken) {
		if (this.holder == null) {
			Completion.super.done(response, taken);
			return;
		}
		this.holder.hold(taken);
		done(response);
	}

	@Override
	public void failed(Throwable failure) {
		this.caller.onError(Statuses.of(failure));
	}

	@Override
	public void onAbandoned(Runnable action) {
		this.context.addListener((cancelled) -> action.run(), Runnable::run);
	}

	@Override
	public boolean isAbandoned() {
		return this.context.isCancelled();
	}

}
