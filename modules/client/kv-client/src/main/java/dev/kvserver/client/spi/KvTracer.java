package dev.kvserver.client.spi;

import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.client.watch.KvEvent;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@code KvClient} to a tracing library. The Spring Boot starter implements it
 * with Micrometer's observations.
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
	 * Starts a span for a request. The span's result is the response.
	 * @param method etcd's method
	 * @param request the request, without the client's namespace
	 * @param headers receives the headers that continue the trace on an external server
	 * @return the span
	 */
	Span call(MethodDescriptor<?, ?> method, Message request, Metadata headers);

	/**
	 * Starts a span that covers the wait for a lock or a leadership. If the lock or
	 * leadership was not free, the span ends without a result, or with a
	 * {@link java.util.concurrent.TimeoutException}.
	 * @param name the name of the lock or the election
	 * @param leadership whether it is an election
	 * @return the span
	 */
	Span lock(String name, boolean leadership);

	/**
	 * Starts a span for a listener call.
	 * @param name the name of the listener, which does not depend on keys
	 * @param events the events that are passed to the listener, at least one
	 * @return the span
	 */
	Span listener(String name, List<KvEvent> events);

	/**
	 * A position in a trace. Any thread can use a context, even after the work that the
	 * context represents has ended.
	 */
	interface Context {

		/**
		 * Makes this context the current one, runs the given work, and then restores the
		 * previous context.
		 * @param <T> the type of the result
		 * @param work the work; its exceptions are propagated
		 * @return its result
		 */
		<T extends @Nullable Object> T run(Supplier<T> work);

		/**
		 * Whether the work that this context represents is still running.
		 * @return {@code false} if the work has ended, or if that is unknown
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
		 * Runs work within this span, and then ends the span with the work's result or
		 * exception.
		 * @param <T> the type of the result
		 * @param work the work; its exceptions are propagated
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
