package dev.kvserver.raft.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.raft.internal.peer.PeerRefusal;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.PeerOptions;

/**
 * Decides when an initial member without a log may start its Raft node. It may have lost
 * its log, and would then vote without knowing which entries it has acknowledged. So it
 * waits for one of these conditions:
 *
 * <ul>
 * <li>No other initial member has a log either, so the cluster is new. All of them have
 * to respond, since one of them may have been a single server with data. A minority may
 * respond that it has other options. With {@link PeerOptions#startWithMajority()}, a
 * minority may be missing, unless one of them is known to have data.
 * <li>The leader confirms that this member has never run.
 * </ul>
 *
 * A single follower cannot give that confirmation: this member may have formed a majority
 * with a third member while the follower was down. Restored data counts as a log only if
 * the requesting member was not restored itself.
 */
final class FirstStart implements Agent {

	private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	/**
	 * The longer request interval after the first attempts, since a member with different
	 * options closes the connection for each request.
	 */
	private static final long LATE_REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(5);

	/** The number of election timeouts for which a majority waits for the others. */
	private static final int ELECTIONS = 2;

	private final List<Long> others;

	private final PeerOptions options;

	private final LongSupplier nanos;

	private final BiConsumer<Long, Completion> requests;

	private final LongFunction<Optional<PeerRefusal.Kind>> refusals;

	private final Consumer<Boolean> outcome;

	/** The other members that have no log; guarded by this. */
	private final Set<Long> withoutLog = new HashSet<>();

	/** When a member without a log was last discovered; guarded by this. */
	private long foundNanos;

	/** The other members that had a log at their last response. */
	private final Set<Long> withLog = ConcurrentHashMap.newKeySet();

	private volatile boolean decided;

	private final long beginNanos;

	private long requestedNanos;

	/**
	 * Creates the agent.
	 * @param others the ids of the other initial members
	 * @param options the options of the cluster
	 * @param nanos returns the current time
	 * @param requests sends {@link LeaderCall#MAY_START} to a member
	 * @param refusals returns why a member currently rejects this one, if it does
	 * @param outcome receives whether this member may start, {@code false} if it has lost
	 * its log. Called once, by any thread; must not block
	 */
	FirstStart(List<Long> others, PeerOptions options, LongSupplier nanos, BiConsumer<Long, Completion> requests,
			LongFunction<Optional<PeerRefusal.Kind>> refusals, Consumer<Boolean> outcome) {
		this.others = others;
		this.options = options;
		this.nanos = nanos;
		this.requests = requests;
		this.refusals = refusals;
		this.outcome = outcome;
		this.beginNanos = nanos.getAsLong();
		this.requestedNanos = this.beginNanos - REQUEST_NANOS;
	}

	/**
	 * Wraps the response to a request that a member with a log passes on to the leader.
	 * If the leader is unreachable, the caller must not conclude that the forwarding
	 * member is unreachable, too.
	 */
	static Completion forwarded(Completion response) {
		return Completion.of(response::done, (failure) -> response
			.failed((error(failure) == EtcdError.MEMBER_EXIST) ? failure : EtcdError.NO_LEADER.exception()));
	}

	private static @Nullable EtcdError error(Throwable failure) {
		return (failure instanceof EtcdException known) ? known.error() : null;
	}

	/** Sends no further requests to other members. */
	void skip() {
		this.decided = true;
	}

	@Override
	public int doWork() {
		long now = this.nanos.getAsLong();
		long interval = (now - this.beginNanos < LATE_NANOS) ? REQUEST_NANOS : LATE_REQUEST_NANOS;
		if (this.decided || now - this.requestedNanos < interval) {
			return 0;
		}
		this.requestedNanos = now;
		this.others.forEach((id) -> this.requests.accept(id, new Response(id)));
		return 0;
	}

	/** Called when a member has no log. */
	private synchronized boolean isClusterNew(long memberId) {
		long now = this.nanos.getAsLong();
		this.withLog.remove(memberId);
		if (this.withoutLog.add(memberId)) {
			this.foundNanos = now;
		}
		int found = this.withoutLog.size();
		int missing = this.others.size() - found;
		boolean waited = now - this.foundNanos >= ELECTIONS * this.options.electionTimeout().toNanos();
		List<PeerRefusal.Kind> foreign = this.others.stream()
			.filter((id) -> !this.withoutLog.contains(id))
			.flatMap((id) -> this.refusals.apply(id).stream())
			.filter(PeerRefusal.Kind::isClusterMismatch)
			.toList();
		return 1 + found > missing && this.withLog.isEmpty() && !foreign.contains(PeerRefusal.Kind.OTHER_CLUSTER)
				&& (missing == foreign.size() || (this.options.startWithMajority() && waited));
	}

	private synchronized void decide(boolean mayStart) {
		if (!this.decided) {
			this.decided = true;
			this.outcome.accept(mayStart);
		}
	}

	/** The response of a member. Members that do not respond are asked again. */
	private final class Response implements Completion {

		private final long memberId;

		Response(long memberId) {
			this.memberId = memberId;
		}

		@Override
		public void done(Message response) {
			boolean fromLeader = !((BoolValue) response).getValue();
			if (fromLeader || isClusterNew(this.memberId)) {
				decide(true);
			}
		}

		@Override
		public void failed(Throwable failure) {
			EtcdError error = error(failure);
			if (error == EtcdError.MEMBER_EXIST) {
				decide(false);
			}
			else if (error != EtcdError.TIMEOUT && error != EtcdError.TIMEOUT_CONNECTION_LOST) {
				FirstStart.this.withLog.add(this.memberId);
			}
		}

	}

}
