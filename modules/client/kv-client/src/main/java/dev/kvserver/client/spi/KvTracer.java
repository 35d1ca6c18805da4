package dev.kvserver.client.spi;

import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.client.watch.KvEvent;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@code KvClient} with a library for tracing. The Spring Boot starter
 * implements it with Micrometer's observations.
 * <p>
 * Each span is started as a child of the {@link #current() current context}, or as a new
 * trace if there is none. Implementations must be thread-safe, and must not block.
 */
public interface KvTracer {

	/**
	 * The context of the calling thread.
	 * @return the context, or {@code null} if the thread is not in a trace
	 */
	@Nullable Context current();

	/**
	 * Starts the span of a request. Its result is the response.
	 * @param method etcd's method
	 * @param request the request, without the namespace of the client
	 * @param headers receives the headers that continue the trace on an external server
	 * @return the span
	 */
	Span call(MethodDescriptor<?, ?> method, Message request, Metadata headers);

	/**
	 * Starts the span of waiting for a lock or a leadership. If that was not free, the
	 * span ends without a result, or with a
	 * {@link java.util.concurrent.TimeoutException}.
	 * @param name the name of the lock or the election
	 * @param leadership whether it is an election
	 * @return the span
	 */
	Span lock(String name, boolean leadership);

	/**
	 * Starts the span of a call of a listener.
	 * @param name the name of the listener, which does not depend on keys
	 * @param events the events of the call, at least one
	 * @return the span
	 */
	Span listener(String name, List<KvEvent> events);

	/**
	 * A position in a trace. Can be used by any thread, also after its work has ended.
	 */
	interface Context {

		/**
		 * Runs work with this as the current context, and then restores the previous one.
		 * @param <T> the type of the result
		 * @param work the work; what it throws is passed on
		 * @return its result
		 */
		<T extends @Nullable Object> T run(Supplier<T> work);

		/**
		 * Whether the work that this context stands for has not ended yet.
		 * @return {@code false} if it has, or if that is unknown
		 */
		boolean isRunning();

	}

	/** Work that has started. */
	interface Span extends Context {

		/**
		 * Ends the span. Called once.
		 * @param result the result, {@code null} if there is none
		 * @param failure why the work has failed, {@code null} if it has not
		 */
		void end(@Nullable Object result, @Nullable Throwable failure);

		/**
		 * Runs work within this span, and ends the span with its outcome.
		 * @param <T> the type of the result
		 * @param work the work; what it throws is passed on
		 * @return its result
		 */
		default <T extends @Nullable Object> T runAndEnd(Supplier<T> work) {
			T result;
			try {
				result = run(work);
			}
			catch (Throwable ex) {
				end(null, ex);
				throw ex;
			}
			end(result, null);
			return result;
		}

	}

}
