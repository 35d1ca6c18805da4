package dev.kvserver.raft.internal.forwarding;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.raft.internal.autopilot.MemberRouter;
import dev.kvserver.server.internal.engine.serving.MemberCall;

/**
 * Sends the unary calls that a replica makes itself to a member. A call waits for a
 * route, and is sent again if a member has refused it without executing it. Thread-safe.
 *
 * @param routes knows the members
 */
public record RoutedCalls(MemberRouter routes) {

	/** Sends a call to a member, or to {@link MemberRouter#ANY}. */
	public <A> CompletableFuture<A> send(long memberId, MemberCall<?, A> call) {
		CompletableFuture<A> result = new CompletableFuture<>();
		attempt(memberId, call, this.routes.deadlineNanos(), result);
		return result;
	}

	@SuppressWarnings("FutureReturnValueIgnored") // each attempt completes the result
	private <A> void attempt(long memberId, MemberCall<?, A> call, long deadlineNanos, CompletableFuture<A> result) {
		this.routes.await(memberId, deadlineNanos)
			.thenCompose((route) -> sendOn(route, call))
			.whenComplete((response, failure) -> {
				if (failure == null) {
					result.complete(response);
				}
				else if (MemberRouter.wasRefused(failure)) {
					attempt(memberId, call, deadlineNanos, result);
				}
				else {
					result.completeExceptionally(failure.getCause());
				}
			});
	}

	private static <A> CompletableFuture<A> sendOn(MemberRouter.Route route, MemberCall<?, A> call) {
		return call.send(route.link().channel()).whenComplete((response, failure) -> {
			if (failure != null && MemberRouter.wasRefused(failure)) {
				route.avoid();
			}
		});
	}

}
