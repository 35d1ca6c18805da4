package dev.kvserver.console.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ForwardingCompletion;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Runs long reads on a pool that all users share. A user can only have a few of them
 * running or waiting, so those of others soon get their turn. Any thread; no method
 * blocks.
 */
public final class LimitedReads {

	/** While auth is disabled, all callers are one user. */
	private static final int MAX_READS_PER_USER = 16;

	private final Authorizer authorizer;

	private final LargeResponses large;

	/** The number of unfinished reads of the users that have any. Guarded by this. */
	private final Map<String, Integer> unfinished = new HashMap<>();

	/**
	 * Creates an instance with its own limit for each user.
	 * @param authorizer identifies callers
	 * @param pool executes the reads
	 * @param memory the limit for the size of responses
	 */
	public LimitedReads(Authorizer authorizer, Executor pool, MemoryBudget memory) {
		this.authorizer = authorizer;
		this.large = new LargeResponses(memory, pool);
	}

	/**
	 * Responds to the current gRPC call. It fails with {@code TOO_MANY_REQUESTS} if the
	 * user or the pool has too many reads.
	 * @param <T> the type of the response
	 * @param observer receives the outcome
	 * @param read creates the response, which must not reveal keys outside the caller's
	 * ranges; may run more than once, or not at all if the caller has left
	 */
	public <T extends Message> void respond(StreamObserver<T> observer, Function<CallerRanges, T> read) {
		Completion call = new UnaryCompletion<>(observer);
		Credentials credentials = this.authorizer.ofCall();
		RequestStep.now(call, () -> {
			Completion admitted = admit(this.authorizer.identify(credentials).user(), call);
			Consumer<Completion> answer = (counted) -> answer(credentials, read, counted);
			RequestStep.now(admitted, () -> this.large.read(0, admitted, answer));
		});
	}

	private <T extends Message> void answer(Credentials credentials, Function<CallerRanges, T> read,
			Completion counted) {
		CallerRanges caller = this.authorizer.ranges(credentials);
		T response = read.apply(caller);
		counted.memory().add(response.getSerializedSize());
		requireSamePermissions(caller, credentials);
		counted.done(response);
	}

	/**
	 * Unlike etcd's reads, these do not fail because another user or role has changed.
	 */
	private void requireSamePermissions(CallerRanges before, Credentials credentials) {
		if (before.info().isAnonymous()) {
			return;
		}
		CallerRanges now = this.authorizer.ranges(credentials);
		if (now.root() != before.root() || !now.readable().equals(before.readable())) {
			throw EtcdError.AUTH_OLD_REVISION.exception();
		}
	}

	private synchronized Completion admit(String user, Completion call) {
		if (this.unfinished.getOrDefault(user, 0) >= MAX_READS_PER_USER) {
			throw EtcdError.TOO_MANY_REQUESTS.exception();
		}
		this.unfinished.merge(user, 1, Integer::sum);
		return new Admitted(user, call);
	}

	private synchronized void finish(String user) {
		this.unfinished.computeIfPresent(user, (same, count) -> (count > 1) ? count - 1 : null);
	}

	/** Releases the user's concurrency slot before it forwards the outcome. */
	private final class Admitted extends ForwardingCompletion {

		private final String user;

		private final AtomicBoolean finished = new AtomicBoolean();

		Admitted(String user, Completion call) {
			super(call);
			this.user = user;
		}

		/** Releases the slot only once, since a failed send completes the call again. */
		@Override
		protected void onEnd(@Nullable Message response) {
			if (this.finished.compareAndSet(false, true)) {
				finish(this.user);
			}
		}

	}

}
