package dev.kvserver.server.internal.service.interceptor;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the application's authenticator, and leaves a check with each stream that it
 * identifies.
 * <p>
 * Another name or a {@link SecurityException} ends a stream at once. Other exceptions are
 * ambiguous: authenticators use them for a wrong key, but also throw them if their
 * directory is down, which must not cost all clients their leases. They only end a stream
 * if they persist while the authenticator accepts other callers. Thread-safe.
 */
final class RecheckedAuthenticator implements KvAuthenticator {

	private static final Duration MIN_FAILING_TIME = Duration.ofMinutes(5);

	private static final int MIN_FAILURES = 3;

	private final KvAuthenticator authenticator;

	private final Evidence evidence;

	private final Clock clock;

	RecheckedAuthenticator(KvAuthenticator authenticator, Evidence evidence, Clock clock) {
		this.authenticator = authenticator;
		this.evidence = evidence;
		this.clock = clock;
	}

	@Override
	public @Nullable String user(ServerCall<?, ?> call, Metadata headers) {
		String user = ask(call, headers);
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		StreamAccess stream = (caller != null) ? caller.stream() : null;
		if (caller != null && stream != null) {
			String judge = "the authenticator"
					+ ((user != null) ? ", which had named the user " + Text.quote(user) : "");
			stream.setAuthenticator(new StreamAccess.Check(judge,
					new Check(caller, user, stream.<@Nullable String>repeatable(() -> ask(call, headers)))));
		}
		return user;
	}

	private @Nullable String ask(ServerCall<?, ?> call, Metadata headers) {
		long mark = this.evidence.currentMark();
		String user = this.authenticator.user(call, headers);
		if (user != null) {
			this.evidence.noteAccepted(mark);
		}
		return user;
	}

	/**
	 * Tells whether the authenticator has accepted a caller after a given moment. Moments
	 * are numbered only when a stream begins to fail, so that ordinary calls write to no
	 * shared memory.
	 */
	static final class Evidence {

		private final AtomicLong marks = new AtomicLong();

		private final AtomicLong lastAccepted = new AtomicLong();

		long newMark() {
			return this.marks.incrementAndGet();
		}

		long currentMark() {
			return this.marks.get();
		}

		void noteAccepted(long mark) {
			if (!hasAcceptedSince(mark)) {
				this.lastAccepted.accumulateAndGet(mark, Math::max);
			}
		}

		boolean hasAcceptedSince(long mark) {
			return this.lastAccepted.get() >= mark;
		}

	}

	/** The check of one stream. Only the thread of {@link StreamRechecks} runs it. */
	private final class Check implements BooleanSupplier {

		private final CallerIdentity caller;

		private final @Nullable String user;

		private final Supplier<@Nullable String> question;

		/** The number of failures in a row. */
		private int failures;

		private long firstFailureNanos;

		private long firstFailureMark;

		Check(CallerIdentity caller, @Nullable String user, Supplier<@Nullable String> question) {
			this.caller = caller;
			this.user = user;
			this.question = question;
		}

		@Override
		public boolean getAsBoolean() {
			if (!this.caller.isAuthEnabled()) {
				// The answer has no effect on new calls either.
				return true;
			}
			try {
				String current = this.question.get();
				this.failures = 0;
				return Objects.equals(current, this.user);
			}
			catch (SecurityException ex) {
				return false;
			}
			catch (RuntimeException ex) {
				if (ex instanceof KvException known && known.code() == Status.Code.UNAVAILABLE) {
					// The authenticator has reported an outage, which is not ambiguous.
					this.failures = 0;
					throw ex;
				}
				countFailure();
				if (failsOnlyForThisCaller()) {
					return false;
				}
				throw ex;
			}
		}

		private void countFailure() {
			if (this.failures == 0) {
				this.firstFailureNanos = RecheckedAuthenticator.this.clock.nanoTime();
				this.firstFailureMark = RecheckedAuthenticator.this.evidence.newMark();
			}
			this.failures++;
		}

		private boolean failsOnlyForThisCaller() {
			long failingNanos = RecheckedAuthenticator.this.clock.nanoTime() - this.firstFailureNanos;
			return this.failures >= MIN_FAILURES && failingNanos >= MIN_FAILING_TIME.toNanos()
					&& RecheckedAuthenticator.this.evidence.hasAcceptedSince(this.firstFailureMark);
		}

	}

}
