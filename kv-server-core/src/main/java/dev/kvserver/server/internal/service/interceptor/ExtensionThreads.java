package dev.kvserver.server.internal.service.interceptor;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.MessageLite;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.rpc.WatchThrottle;
import dev.kvserver.server.internal.support.loop.CallbackThreads;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps the application's interceptors and services off the threads of the server. The
 * events of a call come from an event loop, and its responses from the apply thread or
 * the watch thread. Both are moved to one sequence of tasks for each call: <pre> event
 * loop -- Events --&gt; interceptors of the application --&gt; service event loop
 * &lt;------------ interceptors of the application &lt;-- Responses -- kv-apply
 * </pre>
 *
 * A task can wait or block indefinitely, so the memory of its message is counted until
 * the task is done ({@link CallMemory}).
 */
public final class ExtensionThreads implements AutoCloseable {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(ExtensionThreads.class));

	private static final Context.Key<@Nullable Events<?>> EVENTS = Context.key("kv-extension-events");

	/** Clients decide how many calls there are, so the threads need a limit. */
	private static final int MAX_THREADS = 200;

	private static final int MAX_WAITING = 10_000;

	private final CallbackThreads threads = new CallbackThreads("kv-extension", MAX_THREADS);

	/** Runs code of the application for a request that was admitted. */
	public Executor executor() {
		return this.threads;
	}

	/** Whether so many tasks are waiting that further requests must be rejected. */
	public boolean isOverloaded() {
		return this.threads.waiting() >= MAX_WAITING;
	}

	/**
	 * Returns interceptors that run on these threads, as does everything after them.
	 * @param interceptors in the order in which a call passes them; may be empty
	 * @return a new list
	 */
	public List<ServerInterceptor> around(List<? extends ServerInterceptor> interceptors) {
		return between(entry(), interceptors);
	}

	/**
	 * Like {@link #around}, but the events of a call stay on the thread that delivers
	 * them. The extension threads are only used for responses that are sent from another
	 * thread.
	 */
	public List<ServerInterceptor> aroundResponses(List<? extends ServerInterceptor> interceptors) {
		return between(this::enterInline, interceptors);
	}

	private static List<ServerInterceptor> between(ServerInterceptor entry,
			List<? extends ServerInterceptor> interceptors) {
		List<ServerInterceptor> all = new ArrayList<>();
		all.add(entry);
		all.addAll(interceptors);
		all.add(ExtensionThreads::leave);
		return all;
	}

	/**
	 * Moves the calls of an application's service to these threads. The responses are not
	 * queued: the service does not respond on server threads, and its responses must be
	 * sent while its method is still running.
	 */
	public ServerInterceptor entry() {
		return this::enter;
	}

	private <Q, A> ServerCall.Listener<Q> enter(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
		return start(new Events<>(call, this.threads, this.threads), call, headers, next);
	}

	private <Q, A> ServerCall.Listener<Q> enterInline(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return start(new Events<>(call, Runnable::run, this.threads), call, headers, next);
	}

	private <Q, A> ServerCall.Listener<Q> start(Events<Q> events, ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (isOverloaded() || events.lacksMemory()) {
			return Statuses.refuse(call, EtcdError.TOO_MANY_REQUESTS.status());
		}
		events.start(() -> next.startCall(call, headers));
		return events;
	}

	/** Moves responses to these threads, unless an interceptor dropped the context. */
	private static <Q, A> ServerCall.Listener<Q> leave(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Events<?> events = EVENTS.get();
		if (events == null) {
			return next.startCall(call, headers);
		}
		Responses<Q, A> responses = new Responses<>(call, events);
		CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();
		return (tracker == null) ? next.startCall(responses, headers)
				: Contexts.interceptCall(
						Context.current()
							.withValue(CallMemoryTracker.CURRENT, new DelayedTracker(tracker, responses.messages)),
						responses, headers, next);
	}

	@Override
	public void close() {
		this.threads.close();
	}

	/** The tasks of one call. A failure ends the call, as it does on an event loop. */
	private static final class Events<Q> extends ServerCall.Listener<Q> {

		private final ServerCall<Q, ?> call;

		private final Executor forEvents;

		private final Executor forResponses;

		private final SerialTasks tasks = new SerialTasks();

		/** Whether the call has neither started nor ended. */
		private final AtomicBoolean pending = new AtomicBoolean(true);

		private final @Nullable CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();

		/** The memory of the streamed requests whose tasks have not finished. */
		private final AtomicLong streamBytes = new AtomicLong();

		private final Context context = Context.current().withValue(EVENTS, this);

		/** The thread that runs a task at the moment. */
		private volatile @Nullable Thread thread;

		/* Only used by tasks. There is no listener after the last event. */

		private ServerCall.@Nullable Listener<Q> listener;

		private boolean failed;

		Events(ServerCall<Q, ?> call, Executor forEvents, Executor forResponses) {
			this.call = call;
			this.forEvents = forEvents;
			this.forResponses = forResponses;
		}

		/**
		 * Whether to reject a large call for lack of memory, which is necessary because
		 * metadata and gateway bodies arrive without waiting for memory. A single
		 * ordinary request can exceed a small budget, so the call is only rejected if the
		 * budget is exceeded by a wide margin.
		 */
		boolean lacksMemory() {
			CallMemory memory = (this.tracker != null) ? this.tracker.memory() : null;
			return memory != null && memory.callBytes() > CallMemory.SMALL_BYTES
					&& memory.requests().bytes() - memory.requests().maxBytes() > memory.responses().maxBytes() / 2;
		}

		void start(Supplier<ServerCall.Listener<Q>> start) {
			execute(this.forEvents, () -> {
				if (this.pending.getAndSet(false)) {
					this.listener = start.get();
				}
			});
		}

		/** Runs a task after the previous ones, even if one of them has failed. */
		void enqueue(Runnable task) {
			this.tasks.add(this.forResponses, task);
		}

		void respond(Runnable task) {
			execute(this.forResponses, task);
		}

		private void execute(Executor executor, Runnable task) {
			this.tasks.add(executor, this.context.wrap(() -> {
				this.thread = Thread.currentThread();
				try {
					if (!this.failed) {
						task.run();
					}
				}
				catch (Throwable ex) {
					fail(ex);
				}
				finally {
					this.thread = null;
				}
			}));
		}

		private void fail(Throwable failure) {
			this.failed = true;
			FAILURES.report("A call failed unexpectedly", failure);
			try {
				this.call.close(Statuses.UNEXPECTED, new Metadata());
			}
			finally {
				end(ServerCall.Listener::onCancel);
			}
		}

		private void end(Consumer<ServerCall.Listener<Q>> event) {
			ServerCall.Listener<Q> last = this.listener;
			this.listener = null;
			if (last != null) {
				event.accept(last);
			}
		}

		private void deliver(Consumer<ServerCall.Listener<Q>> event) {
			execute(this.forEvents, () -> {
				if (this.listener != null) {
					event.accept(this.listener);
				}
			});
		}

		@Override
		public void onMessage(Q message) {
			deliver((next) -> next.onMessage(message));
			CallMemoryTracker port = this.tracker;
			long bytes = (port != null) ? port.memory().messageBytes() : 0;
			if (port != null && bytes > 0) {
				keep(port, bytes);
				enqueue(() -> keep(port, -bytes));
			}
		}

		private void keep(CallMemoryTracker port, long bytes) {
			this.streamBytes.addAndGet(bytes);
			port.account().keep(bytes);
		}

		@Override
		public void onHalfClose() {
			deliver(ServerCall.Listener::onHalfClose);
		}

		@Override
		public void onReady() {
			deliver(ServerCall.Listener::onReady);
		}

		@Override
		public void onCancel() {
			onEnd(ServerCall.Listener::onCancel);
		}

		@Override
		public void onComplete() {
			onEnd(ServerCall.Listener::onComplete);
		}

		/** Interceptors and the service can keep the request until their last event. */
		private void onEnd(Consumer<ServerCall.Listener<Q>> event) {
			if (this.pending.getAndSet(false)) {
				this.tasks.clear();
				return;
			}
			RequestMemory retained = (this.tracker != null) ? this.tracker.memory().retain(this.streamBytes.get())
					: null;
			execute(this.forEvents, () -> end(event));
			if (retained != null) {
				enqueue(retained::release);
			}
		}

	}

	/** Accounts for responses that are still queued for application interceptors. */
	private static final class DelayedTracker implements CallMemoryTracker {

		private final CallMemoryTracker tracker;

		private final AtomicInteger messages;

		DelayedTracker(CallMemoryTracker tracker, AtomicInteger messages) {
			this.tracker = tracker;
			this.messages = messages;
		}

		@Override
		public void hold(ResponseMemory taken) {
			this.tracker.hold(taken);
		}

		@Override
		public MemoryAccount account() {
			return this.tracker.account();
		}

		@Override
		public CallMemory memory() {
			return this.tracker.memory();
		}

		@Override
		public boolean isDrained() {
			return this.messages.get() == 0 && this.tracker.isDrained();
		}

	}

	/** A call that is not ready while its messages wait for the application. */
	private static final class Responses<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private static final int MAX_MESSAGES = 2;

		private final Events<?> events;

		private final AtomicInteger operations = new AtomicInteger();

		private final AtomicInteger messages = new AtomicInteger();

		Responses(ServerCall<Q, A> call, Events<?> events) {
			super(call);
			this.events = events;
		}

		/**
		 * Sends a unary response inline if possible. Streaming responses are always
		 * queued, since their sender may hold a lock for which a server thread is
		 * waiting.
		 */
		private void perform(Runnable operation) {
			if (Thread.currentThread().equals(this.events.thread) && this.operations.get() == 0
					&& getMethodDescriptor().getType().serverSendsOneMessage()) {
				operation.run();
				return;
			}
			this.operations.incrementAndGet();
			this.events.respond(() -> {
				this.operations.decrementAndGet();
				operation.run();
			});
		}

		@Override
		public void request(int count) {
			perform(() -> super.request(count));
		}

		@Override
		public void sendHeaders(Metadata headers) {
			perform(() -> super.sendHeaders(headers));
		}

		@Override
		public void sendMessage(A message) {
			RequestMemory memory = count(message);
			this.messages.incrementAndGet();
			try {
				perform(() -> {
					super.sendMessage(message);
					if (this.messages.getAndDecrement() == MAX_MESSAGES) {
						this.events.onReady();
					}
				});
			}
			finally {
				if (memory != null) {
					this.events.enqueue(memory::release);
				}
			}
		}

		/**
		 * Counts the memory of a queued response. A unary response is only counted once
		 * its call has ended.
		 */
		private @Nullable RequestMemory count(A message) {
			long bytes = size(message);
			MemoryBudget budget = (bytes > RequestMemory.SMALL_BYTES) ? budget() : null;
			if (budget == null) {
				return null;
			}
			RequestMemory memory = new RequestMemory(budget, MemoryAccount.arrayBytes(bytes));
			if (getMethodDescriptor().getType().serverSendsOneMessage()) {
				this.events.context.addListener((ended) -> memory.take(), Runnable::run);
			}
			else {
				memory.take();
			}
			return memory;
		}

		private @Nullable MemoryBudget budget() {
			WatchThrottle throttle = this.events.call.getAttributes().get(WatchThrottle.KEY);
			if (throttle != null) {
				return throttle.budget();
			}
			CallMemoryTracker port = this.events.tracker;
			return (port != null) ? port.memory().responses() : null;
		}

		private static long size(Object message) {
			if (message instanceof EncodedMessages many) {
				return many.bytes().length;
			}
			if (message instanceof ByteArrayInputStream encoded) {
				return encoded.available();
			}
			return (message instanceof MessageLite known) ? known.getSerializedSize() : 0;
		}

		@Override
		public void close(Status status, Metadata trailers) {
			perform(() -> super.close(status, trailers));
		}

		@Override
		public boolean isReady() {
			return this.messages.get() < MAX_MESSAGES && super.isReady();
		}

	}

}
