package dev.kvserver.server.internal.service.interceptor;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
import dev.kvserver.server.internal.shared.extension.CallStep;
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
 * Only the {@linkplain CallStep steps} in which something may block use the pool. The
 * others stay on the thread that delivers them, unless an earlier task is still running.
 * <p>
 * A task can wait or block indefinitely, so the memory of its message is counted until
 * the task is done ({@link CallMemory}).
 */
public final class ExtensionThreads implements AutoCloseable {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(ExtensionThreads.class));

	private static final Context.Key<@Nullable Events<?>> EVENTS = Context.key("kv-extension-events");

	/** Clients decide how many calls there are, so the threads need a limit. */
	private static final int MAX_THREADS = 200;

	private static final int MAX_WAITING = 10_000;

	private static final Set<CallStep> ALL_STEPS = Set.of(CallStep.values());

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
	 * @param blocking the steps that always need these threads. A {@link PooledCall} can
	 * add further steps while it starts
	 * @return a new list
	 */
	public List<ServerInterceptor> around(List<? extends ServerInterceptor> interceptors, Set<CallStep> blocking) {
		return between(new Entry(blocking, false), interceptors);
	}

	/**
	 * Like {@link #around}, but the events of a call stay on the thread that delivers
	 * them. The extension threads are only used for responses that are sent from another
	 * thread.
	 */
	public List<ServerInterceptor> aroundResponses(List<? extends ServerInterceptor> interceptors) {
		return between(new Entry(ALL_STEPS, true), interceptors);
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
		return new Entry(ALL_STEPS, false);
	}

	/** Returns the call of the current context, {@code null} if it needs no pool. */
	public static @Nullable PooledCall currentCall() {
		return EVENTS.get();
	}

	/**
	 * Moves responses to these threads if they may block, unless an interceptor dropped
	 * the context.
	 */
	private static <Q, A> ServerCall.Listener<Q> leave(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Events<?> events = EVENTS.get();
		if (events == null || !events.responsesBlock) {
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

	/**
	 * Learns during the start of a call which of its later steps reach the application.
	 */
	public interface PooledCall {

		/** Reports that the application sees all events of the call. */
		void onListenerWrapped();

		/** Reports that the application sees the responses of the call. */
		void onCallWrapped();

	}

	/** Starts the sequence of tasks for each call. */
	private final class Entry implements ServerInterceptor {

		private final Set<CallStep> blocking;

		/** Whether the thread that delivers the events may block. */
		private final boolean onCallerThread;

		Entry(Set<CallStep> blocking, boolean onCallerThread) {
			this.blocking = blocking;
			this.onCallerThread = onCallerThread;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			Events<Q> events = new Events<>(call, this, new SerialTasks(ExtensionThreads.this.threads));
			if (isOverloaded() || events.lacksMemory()) {
				return Statuses.refuse(call, EtcdError.TOO_MANY_REQUESTS.status());
			}
			events.start(() -> next.startCall(call, headers));
			return events;
		}

	}

	/** The tasks of one call. A failure ends the call, as it does on an event loop. */
	private static final class Events<Q> extends ServerCall.Listener<Q> implements PooledCall {

		private final ServerCall<Q, ?> call;

		private final Entry entry;

		private final SerialTasks tasks;

		/** Until the call has started, it is unknown what the interceptors will wrap. */
		private volatile boolean started;

		private volatile boolean listenerBlocks;

		private volatile boolean responsesBlock;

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

		Events(ServerCall<Q, ?> call, Entry entry, SerialTasks tasks) {
			this.call = call;
			this.entry = entry;
			this.tasks = tasks;
			this.responsesBlock = entry.blocking.contains(CallStep.RESPONSES);
		}

		@Override
		public void onListenerWrapped() {
			this.listenerBlocks = true;
		}

		@Override
		public void onCallWrapped() {
			this.responsesBlock = true;
		}

		private boolean eventsNeedPool() {
			return !this.entry.onCallerThread && (!this.started || this.listenerBlocks || this.responsesBlock);
		}

		private boolean needsPool(CallStep step) {
			return !this.entry.onCallerThread && this.entry.blocking.contains(step);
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
			execute(needsPool(CallStep.START), () -> {
				if (this.pending.getAndSet(false)) {
					this.listener = start.get();
					this.started = true;
				}
			});
		}

		/** Runs a task after the previous ones, even if one of them has failed. */
		void enqueue(Runnable task) {
			this.tasks.add(task, this.responsesBlock);
		}

		void respond(Runnable task) {
			execute(true, task);
		}

		private void execute(boolean needsPool, Runnable task) {
			this.tasks.add(this.context.wrap(() -> {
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
			}), needsPool);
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

		private void deliverRequest(Consumer<ServerCall.Listener<Q>> event) {
			deliver(needsPool(CallStep.REQUESTS) || eventsNeedPool(), event);
		}

		private void deliver(boolean needsPool, Consumer<ServerCall.Listener<Q>> event) {
			execute(needsPool, () -> {
				if (this.listener != null) {
					event.accept(this.listener);
				}
			});
		}

		@Override
		public void onMessage(Q message) {
			deliverRequest((next) -> next.onMessage(message));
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
			deliverRequest(ServerCall.Listener::onHalfClose);
		}

		@Override
		public void onReady() {
			deliver(eventsNeedPool(), ServerCall.Listener::onReady);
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
			execute(eventsNeedPool(), () -> end(event));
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
