package dev.kvserver.server.internal.service.interceptor;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Text;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.shared.extension.MappedAuthenticator;
import dev.kvserver.server.internal.support.loop.WorkerPool;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the streams of callers who are no longer allowed. Guards and authenticators decide
 * when a stream begins, but a stream can stay open for weeks, so their checks
 * ({@link StreamAccess}) are repeated.
 * <p>
 * One thread checks one stream at a time, and rests after each round. The rest grows with
 * the time that the round took, so that slow checks, such as those of hashed passwords,
 * use at most a quarter of a processor. A check that throws an exception leaves its
 * stream open, since the outage of a directory must not cost all clients their leases.
 * <p>
 * This interceptor follows those of the application, which therefore see the status, and
 * precedes the {@link ClosedCallInterceptor}, which tells the service. Thread-safe.
 */
public final class StreamRechecks implements ServerInterceptor, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(StreamRechecks.class);

	/** A revoked tenant can have thousands of streams. */
	private static final Logger endings = LimitedLogger.getLogger(StreamRechecks.class);

	private static final FailureLog FAILURES = new FailureLog(logger);

	/** Uses UNAVAILABLE, so that the client reconnects, and is judged as a new caller. */
	private static final Status NO_LONGER_ALLOWED = Status.UNAVAILABLE
		.withDescription("kvserver: the credentials or permissions of this stream have changed");

	/** The rest is at least this many times as long as the round before it. */
	private static final int REST_FACTOR = 3;

	private final long intervalNanos;

	private final Clock clock;

	private final Set<RecheckedCall<?, ?>> open = ConcurrentHashMap.newKeySet();

	private final RecheckedAuthenticator.Evidence evidence = new RecheckedAuthenticator.Evidence();

	/**
	 * Unlike the thread of an agent, a pool does not let a blocked check delay a stop.
	 */
	private final WorkerPool thread = new WorkerPool("kv-recheck", 1, 1);

	private final AtomicBoolean warnedOfContext = new AtomicBoolean();

	private volatile boolean started;

	private volatile boolean closed;

	/**
	 * Creates an instance, which starts its thread with the first stream.
	 * @param interval the shortest rest between two rounds; zero for no checks
	 * @param clock measures rounds and rests
	 */
	public StreamRechecks(Duration interval, Clock clock) {
		this.intervalNanos = TimeUnit.NANOSECONDS.convert(interval);
		this.clock = clock;
	}

	/** Returns an authenticator whose answers for streams are checked again. */
	public @Nullable KvAuthenticator including(@Nullable KvAuthenticator authenticator) {
		return switch (authenticator) {
			case null -> null;
			// A caller that a mapping has accepted does not show that the directory
			// works.
			case MappedAuthenticator(var mappings, var own) -> new MappedAuthenticator(mappings, rechecked(own));
			default -> rechecked(authenticator);
		};
	}

	private KvAuthenticator rechecked(KvAuthenticator authenticator) {
		return new RecheckedAuthenticator(authenticator, this.evidence, this.clock);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (this.intervalNanos == 0 || !StreamAccess.isNeededBy(call.getMethodDescriptor())) {
			return next.startCall(call, headers);
		}
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		StreamAccess access = StreamAccess.current();
		if (caller == null || access == null) {
			if (!this.warnedOfContext.getAndSet(true)) {
				logger.warn("An interceptor has dropped the gRPC context of a stream, so the stream stays open if its "
						+ "caller is no longer allowed. If the interceptor passes calls on from another thread, "
						+ "wrap that task with Context.current().wrap(...)");
			}
			return next.startCall(call, headers);
		}
		if (!this.started) {
			start();
		}
		return new RecheckedCall<>(call, access, caller.principal(), this.open).start(headers, next);
	}

	private synchronized void start() {
		if (!this.started && !this.closed) {
			long nowNanos = this.clock.nanoTime();
			this.thread.executor().execute(() -> run(nowNanos));
			this.started = true;
		}
	}

	private void run(long startNanos) {
		Runnable unregister = this.clock.onMove(this::wakeUp);
		try {
			rest(startNanos, this.intervalNanos);
			while (!this.closed) {
				Round round = new Round();
				round.run();
				rest(round.endNanos, Math.max(this.intervalNanos, REST_FACTOR * round.answeringNanos));
			}
		}
		finally {
			unregister.run();
		}
	}

	private synchronized void rest(long sinceNanos, long nanos) {
		while (!this.closed) {
			long remainingNanos = nanos - (this.clock.nanoTime() - sinceNanos);
			if (remainingNanos <= 0) {
				return;
			}
			try {
				TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
			}
			catch (InterruptedException ex) {
				// The application's code may have interrupted this thread. Only closing
				// ends the checks.
			}
		}
	}

	private synchronized void wakeUp() {
		notifyAll();
	}

	@Override
	public void close() {
		synchronized (this) {
			this.closed = true;
			notifyAll();
		}
		this.thread.close();
	}

	/** One check of each open stream. */
	private final class Round {

		/**
		 * The time of the checks that gave an answer. Waiting for a directory that is
		 * down does not count, so that the checks resume soon after a long outage.
		 */
		private long answeringNanos;

		private long endNanos = StreamRechecks.this.clock.nanoTime();

		private int undecided;

		private String firstFailure = "";

		void run() {
			try {
				StreamRechecks.this.open.forEach(this::check);
				if (this.undecided > 0 && !StreamRechecks.this.closed) {
					logger.warn("{} open streams could not be checked again, and stay open. If this exception of your "
							+ "code means that the caller is not allowed, return false from the guard, or throw a "
							+ "SecurityException from the authenticator: {}", this.undecided, this.firstFailure);
				}
			}
			catch (Throwable ex) {
				// An exhausted heap must not end the checks for good.
				FAILURES.report("The open streams could not be checked again", ex);
			}
		}

		private void check(RecheckedCall<?, ?> stream) {
			boolean decided = true;
			for (StreamAccess.Check check : stream.access().checks()) {
				if (stream.isClosed() || StreamRechecks.this.closed) {
					return;
				}
				decided &= apply(check, stream);
			}
			if (!decided && !stream.isClosed()) {
				this.undecided++;
			}
		}

		/** Closes the stream if a check fails, and returns whether it gave an answer. */
		private boolean apply(StreamAccess.Check check, RecheckedCall<?, ?> stream) {
			long startNanos = this.endNanos;
			try {
				boolean allowed = check.allows().getAsBoolean();
				this.endNanos = StreamRechecks.this.clock.nanoTime();
				this.answeringNanos += this.endNanos - startNanos;
				if (!allowed && !stream.isClosed()) {
					endings.info("Ending the stream {}, since it is no longer allowed by {}", stream.describe(),
							check.judge());
					stream.close(NO_LONGER_ALLOWED, new Metadata());
				}
				return true;
			}
			catch (Throwable ex) {
				this.endNanos = StreamRechecks.this.clock.nanoTime();
				if (this.firstFailure.isEmpty()) {
					this.firstFailure = Text.escape(ex.toString());
					logger.debug("The check of an open stream has failed", ex);
				}
				return false;
			}
		}

	}

}
