package dev.kvserver.raft.internal.autopilot;

import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.common.base.Throwables;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** The other members that take the calls of this replica. Thread-safe; does not block. */
public final class MemberRouter {

	/** A placeholder for a member ID that selects the most preferred member. */
	public static final long ANY = AdminCalls.ANY;

	private final Duration timeout;

	/** In order of preference. */
	private volatile List<Target> members = List.of();

	/** Completed after the next poll. */
	private volatile CompletableFuture<Boolean> round = new CompletableFuture<>();

	private volatile boolean closed;

	MemberRouter(Duration timeout) {
		this.timeout = timeout;
	}

	/** Takes the result of a poll. */
	void update(List<Target> next) {
		CompletableFuture<Boolean> last;
		synchronized (this) {
			this.members = this.closed ? List.of() : next;
			last = this.round;
			this.round = new CompletableFuture<>();
		}
		last.complete(true);
	}

	/** Returns the deadline for a call that starts waiting for a member now. */
	public long deadlineNanos() {
		return System.nanoTime() + this.timeout.toNanos();
	}

	/** Returns the route to a member or to {@link #ANY}, if it takes calls now. */
	public @Nullable Route find(long memberId) {
		for (Target member : this.members) {
			ReplicaLink link = member.replicaClient.serving();
			if (link != null && (memberId == ANY || memberId == member.id)) {
				return new Route(member.replicaClient, link);
			}
		}
		return null;
	}

	/**
	 * Like {@link #find}, but waits. The future fails with an {@code EtcdException} at
	 * the first poll after the deadline. It can complete on the autopilot's thread.
	 */
	public CompletableFuture<Route> await(long memberId, long deadlineNanos) {
		CompletableFuture<Boolean> next = this.round;
		if (this.closed) {
			return CompletableFuture.failedFuture(EtcdError.STOPPED.exception());
		}
		if (System.nanoTime() - deadlineNanos > 0) {
			return CompletableFuture
				.failedFuture(((memberId == ANY) ? EtcdError.NO_LEADER : EtcdError.UNHEALTHY).exception());
		}
		Route route = find(memberId);
		return (route != null) ? CompletableFuture.completedFuture(route)
				: next.thenCompose((polled) -> await(memberId, deadlineNanos));
	}

	/**
	 * Sends a unary call to a member. Retries if the member rejects the call without
	 * executing it.
	 */
	public <A> CompletableFuture<A> send(long memberId, MemberCall<?, A> call) {
		return send(memberId, call, deadlineNanos());
	}

	private <A> CompletableFuture<A> send(long memberId, MemberCall<?, A> call, long deadlineNanos) {
		return await(memberId, deadlineNanos)
			.thenCompose((route) -> call.send(route.link().channel()).exceptionallyCompose((failure) -> {
				if (!wasRefused(failure)) {
					return CompletableFuture.failedFuture(failure);
				}
				route.avoid();
				return send(memberId, call, deadlineNanos);
			}));
	}

	/** Whether a call has certainly not been executed, and can be sent elsewhere. */
	public static boolean wasRefused(Throwable failure) {
		return Throwables.getCausalChain(failure).stream().anyMatch(ConnectException.class::isInstance)
				|| ReplicaCalls.NOT_SERVING.equals(Status.fromThrowable(failure).getDescription());
	}

	boolean isClosed() {
		return this.closed;
	}

	/** Fails the calls that wait, and later ones. */
	void close() {
		this.closed = true;
		update(List.of());
	}

	record Target(long id, ReplicaClient replicaClient) {
	}

	/** The connection through which calls are forwarded to one member. */
	public record Route(ReplicaClient replicaClient, ReplicaLink link) {

		/** Tracks the canceled calls that the member may still be processing. */
		public CancellationLimiter cancelled() {
			return this.replicaClient.cancelled();
		}

		/**
		 * Stops routing calls to this member until it responds to a poll again.
		 */
		public void avoid() {
			this.replicaClient.avoid();
		}

	}

}
