package dev.kvserver.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.DelayedKvStore;
import dev.kvserver.client.internal.runtime.ListenerExecutor;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.transport.GrpcKvStore;

/** Builds a {@link KvClient}. Not thread-safe. */
public final class KvClientBuilder {

	static {
		Accessor.TIMER.define(KvClientBuilder.class, (builder) -> (timer) -> builder.timer = timer);
	}

	private static final long MIN_LIMIT_BYTES = 1 << 20;

	private final KvStore store;

	private final Map<BudgetKind, Long> limits = new EnumMap<>(BudgetKind.class);

	private String namespace = "";

	private Supplier<List<String>> secrets = List::of;

	private Duration requestTimeout = RequestTimeout.DEFAULT;

	private Duration initialBackoff = Backoff.DEFAULT_INITIAL;

	private Duration maxBackoff = Backoff.DEFAULT_MAX;

	private @Nullable Executor executor;

	private @Nullable KvTimer timer;

	private @Nullable KvTracer tracer;

	private CompletionStage<?> start = CompletableFuture.completedFuture(true);

	private final List<Runnable> onClose = new ArrayList<>();

	KvClientBuilder(KvStore store) {
		this.store = store;
	}

	/**
	 * Restricts the client to the keys with a prefix, like a namespace in etcd's Go
	 * client. The client adds the prefix to the keys in requests, and removes it from the
	 * keys in responses.
	 * @param prefix the prefix; empty for none, which is the default
	 * @return this builder
	 */
	public KvClientBuilder namespace(String prefix) {
		this.namespace = prefix;
		return this;
	}

	/**
	 * Sets the secrets for encrypted values, sessions and shared caches. By default there
	 * are none. Two clients can read each other's values if they have a secret in common.
	 * @param secrets returns the current secret, followed by up to 7 previous ones. Each
	 * secret must have at least 32 random characters. The supplier is called when
	 * encryption is first needed
	 * @return this builder
	 */
	public KvClientBuilder secrets(Supplier<List<String>> secrets) {
		this.secrets = secrets;
		return this;
	}

	/**
	 * The timeout of a request. A {@link GrpcKvStore} has its own timeout, which should
	 * be the same.
	 * @param timeout the timeout, above 0; 5 seconds by default
	 * @return this builder
	 */
	public KvClientBuilder requestTimeout(Duration timeout) {
		this.requestTimeout = positive("requestTimeout", timeout);
		return this;
	}

	/**
	 * Limits the space that HTTP sessions take in the store. Near the limit, sessions are
	 * evicted.
	 * @param bytes the limit, which must be at least 1 MB and is capped at three quarters
	 * of the store. The default is three quarters of the store minus the size of all
	 * other data. If the server is etcd, the default is 3/8 of the store
	 * @return this builder
	 */
	public KvClientBuilder sessionBudgetBytes(long bytes) {
		return limit(BudgetKind.SESSIONS, bytes);
	}

	/**
	 * Limits the space that the values of shared caches take in the store. Near the
	 * limit, old values are evicted.
	 * @param bytes the limit, which must be at least 1 MB and is capped at three quarters
	 * of the store. The default is 3/16 of the store
	 * @return this builder
	 */
	public KvClientBuilder cacheBudgetBytes(long bytes) {
		return limit(BudgetKind.CACHES, bytes);
	}

	/**
	 * Limits the space that rate limits take in the store. At the limit, requests for new
	 * rate limit names are rejected.
	 * @param bytes the limit, which must be at least 1 MB and is capped at three quarters
	 * of the store. The default is 3/16 of the store
	 * @return this builder
	 */
	public KvClientBuilder rateLimitBudgetBytes(long bytes) {
		return limit(BudgetKind.RATE_LIMITS, bytes);
	}

	private KvClientBuilder limit(BudgetKind kind, long bytes) {
		Checks.require(bytes >= MIN_LIMIT_BYTES, "bytes", bytes, "at least 1MB");
		this.limits.put(kind, bytes);
		return this;
	}

	/**
	 * Holds requests back while an embedded server waits for its cluster. When the stage
	 * completes or the client is closed, the requests are sent in order and their
	 * timeouts start.
	 * @param stage completes, normally or not, when requests should be sent
	 * @return this builder
	 * @throws IllegalStateException if the store is a {@link GrpcKvStore}, which has its
	 * own timeouts
	 */
	public KvClientBuilder startAfter(CompletionStage<?> stage) {
		if (this.store instanceof GrpcKvStore) {
			throw new IllegalStateException("Only requests to an embedded server can be held back");
		}
		this.start = stage;
		return this;
	}

	/**
	 * The backoff between a watch's attempts to reconnect. The delay doubles with each
	 * attempt.
	 * @param initial the initial delay, above 0; 100 milliseconds by default
	 * @param max the maximum delay, not less than {@code initial}; 3 seconds by default
	 * @return this builder
	 */
	public KvClientBuilder backoff(Duration initial, Duration max) {
		this.initialBackoff = positive("initial", initial);
		this.maxBackoff = positive("max", max);
		Checks.require(max.compareTo(initial) >= 0, "max", max, "not less than " + initial);
		return this;
	}

	/**
	 * The executor that runs listeners. It must neither run tasks on the calling thread
	 * nor discard them. If it rejects a task, for example because its queue is full, the
	 * client submits the task again, so no event is lost.
	 * @param value the executor, which the client does not shut down; by default, the
	 * client has its own pool with a thread for each running listener
	 * @return this builder
	 */
	public KvClientBuilder executor(Executor value) {
		this.executor = value;
		return this;
	}

	/**
	 * Sets the tracer that creates spans for requests, lock waits, and calls to watch
	 * listeners. If the store is a {@link GrpcKvStore}, traces continue on its servers.
	 * @param value the tracer; by default, there is none
	 * @return this builder
	 */
	public KvClientBuilder tracer(KvTracer value) {
		this.tracer = value;
		return this;
	}

	/**
	 * Adds an action to run when the client has been closed, such as closing the store.
	 * The actions run in the order in which they were added.
	 * @param action the action
	 * @return this builder
	 */
	public KvClientBuilder onClose(Runnable action) {
		this.onClose.add(action);
		return this;
	}

	/**
	 * Creates the client without waiting for a connection.
	 * @return the client
	 */
	public KvClient build() {
		List<Runnable> actions = new ArrayList<>();
		KvTimer time = this.timer;
		if (time == null) {
			SystemTimer own = new SystemTimer();
			actions.add(own::close);
			time = own;
		}
		Executor threads = this.executor;
		if (threads == null) {
			ExecutorService own = DaemonThreads.cachedPool("kv-client-listener");
			actions.add(own::shutdown);
			threads = own;
		}
		ListenerExecutor listeners = new ListenerExecutor(threads, time, this.initialBackoff, this.maxBackoff);
		actions.add(0, listeners::close);
		actions.addAll(this.onClose);
		CompletableFuture<Boolean> started = this.start.toCompletableFuture().handle((result, failure) -> true);
		KvStore target = started.isDone() ? this.store : new DelayedKvStore(this.store, started);
		RequestTimeout timeouts = new RequestTimeout(this.requestTimeout, this.store instanceof GrpcKvStore, started);
		ClientStore traced = new ClientStore(target, this.namespace, new ClientTracing(this.tracer));
		ClientScheduler scheduler = new ClientScheduler(time, listeners, timeouts, this.initialBackoff,
				this.maxBackoff);
		ClientParts parts = new ClientParts(traced, timeouts, scheduler,
				new ValueEncryption(this.namespace, this.secrets), actions);
		this.limits.forEach(parts.budgets()::setLimit);
		return new KvClient(parts, timeouts);
	}

	private static Duration positive(String name, Duration value) {
		Checks.require(value.compareTo(Duration.ZERO) > 0, name, value, "above 0");
		return value;
	}

}
