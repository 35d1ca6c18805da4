package dev.kvserver.server.internal.service.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A lock or an election never has two holders, fencing tokens rise, and each waiting call
 * gets its turn. The calls share nothing but the store, like calls on different members,
 * and the test decides the order of their steps. Set {@code -Dkv.seed} to repeat one
 * history.
 */
class CoordinationHistoryTests {

	private static final ByteString NAME = ByteString.copyFromUtf8("n");

	private static final ByteString PREFIX = LockKeys.prefix(NAME);

	private static final Duration HALF_TTL = Duration.ofSeconds(30);

	private final ManualClock clock = new ManualClock(0);

	private final KvServer server = KvServer.open(KvServerOptions.builder().clock(this.clock).build());

	private final KvStore store = this.server.store();

	private final List<Client> clients = new ArrayList<>(List.of(new Client(), new Client(), new Client()));

	private final List<Attempt> running = new ArrayList<>();

	private final List<String> history = new ArrayList<>();

	private long lastToken;

	@AfterEach
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@EnumSource
	void historiesWithExpiry(Kind kind) {
		play(kind, List.of(Act.EXPIRE));
	}

	@ParameterizedTest
	@EnumSource
	void historiesWithRetries(Kind kind) {
		play(kind, List.of(Act.REPEAT, Act.CANCEL));
	}

	@ParameterizedTest
	@EnumSource
	void historiesWithAllFaults(Kind kind) {
		play(kind, List.of(Act.values()));
	}

	@ParameterizedTest
	@EnumSource
	void waiterWhoseLeaseHasExpiredFails(Kind kind) {
		Attempt first = enter(kind, 0);
		Attempt second = enter(kind, 1);
		Attempt third = enter(kind, 2);
		expire(second.client);
		first.client.release();
		settle();
		assertThat(second.error()).isEqualTo(kind.lost);
		assertThat(holders()).containsExactly(third.client);
	}

	@ParameterizedTest
	@EnumSource
	void retryKeepsItsPlaceWhenTheOldCallIsCancelled(Kind kind) {
		Attempt first = enter(kind, 0);
		Attempt old = enter(kind, 1);
		enter(kind, 2);
		Attempt retry = enter(kind, 1);
		old.cancel();
		settle();
		first.client.release();
		settle();
		assertThat(holders()).containsExactly(retry.client);
	}

	@ParameterizedTest
	@EnumSource
	void keyIsDeletedWhenAllWaitingCallsAreCancelled(Kind kind) {
		enter(kind, 0);
		List.of(enter(kind, 1), enter(kind, 1)).forEach(Attempt::cancel);
		settle();
		assertThat(queue()).hasSize(1);
	}

	@ParameterizedTest
	@EnumSource
	void callThatIsCancelledWhileItEntersFailsAndLeavesNoKey(Kind kind) {
		Attempt only = start(kind, this.clients.get(0));
		only.cancel();
		settle();
		assertThat(only.outcome).isCompletedExceptionally();
		assertThat(queue()).isEmpty();
	}

	@ParameterizedTest
	@EnumSource
	void callThatIsCancelledWhileItEntersDoesNotWaitForTheHolder(Kind kind) {
		enter(kind, 0);
		start(kind, this.clients.get(1)).cancel();
		settle();
		assertThat(queue()).hasSize(1);
	}

	@ParameterizedTest
	@EnumSource
	void onlyACandidateKeepsItsPlaceWhenItsMemberStops(Kind kind) {
		Attempt first = enter(kind, 0);
		Attempt second = enter(kind, 1);
		Attempt third = enter(kind, 2);
		second.member.drain();
		settle();
		assertThat(second.outcome).isCompletedExceptionally();
		enter(kind, 1);
		first.client.release();
		settle();
		assertThat(holders()).containsExactly((kind == Kind.ELECTION) ? second.client : third.client);
	}

	private void play(Kind kind, List<Act> faults) {
		Long only = Long.getLong("kv.seed");
		((only != null) ? LongStream.of(only) : LongStream.range(0, 40)).forEach((seed) -> {
			try {
				play(kind, faults, new SplittableRandom(seed));
			}
			catch (AssertionError ex) {
				throw new AssertionError("Seed " + seed + ": " + ex.getMessage() + "\nafter " + this.history, ex);
			}
		});
	}

	private void play(Kind kind, List<Act> faults, SplittableRandom random) {
		this.history.clear();
		for (int i = 0; i < 60; i++) {
			Act act = pick((random.nextInt(10) <= faults.size()) ? faults : List.of(Act.ASK, Act.RELEASE), random);
			take(kind, act, pick(this.clients, random), random);
			for (int steps = random.nextInt(8); steps > 0 && !this.running.isEmpty(); steps--) {
				pick(this.running, random).step();
			}
		}
		assertProgress();
	}

	private void take(Kind kind, Act act, Client client, SplittableRandom random) {
		this.history.add(act + " " + this.clients.indexOf(client));
		List<Attempt> own = client.attempts();
		switch (act) {
			case ASK -> {
				if (own.isEmpty() && !client.holds) {
					start(kind, client);
				}
			}
			case RELEASE -> {
				if (client.holds) {
					client.release();
				}
			}
			case REPEAT -> start(kind, client);
			case WITHDRAW -> client.release();
			case EXPIRE -> expire(client);
			case CANCEL -> {
				if (!own.isEmpty()) {
					pick(own, random).cancel();
				}
			}
			case STOP_MEMBER -> {
				if (!own.isEmpty()) {
					client.mayKeepKey |= kind == Kind.ELECTION;
					pick(own, random).member.drain();
				}
			}
		}
	}

	/** Without further faults, the queue empties as its holders release. */
	private void assertProgress() {
		for (settle(); !queue().isEmpty(); settle()) {
			long lease = queue().get(0).getLease();
			Client first = this.clients.stream().filter((client) -> client.lease == lease).findFirst().orElseThrow();
			assertThat(first.attempts()).as("waiting calls of the first key").isEmpty();
			assertThat(first.holds || first.mayKeepKey).as("the first key has an owner").isTrue();
			first.release();
		}
		assertThat(this.running).isEmpty();
		assertThat(holders()).as("holders without a key").isEmpty();
		this.clients.forEach(Client::release);
	}

	private void expire(Client silent) {
		this.clients.forEach(Client::renew);
		this.clock.advance(HALF_TTL);
		this.clients.stream().filter((client) -> !client.equals(silent)).forEach(Client::renew);
		this.clock.advance(HALF_TTL.plusSeconds(1));
		// The response to a late renewal follows the revocation.
		CompletableFuture<Long> ttl = this.store.leaseKeepAlive(silent.lease).thenApply((late) -> late.getTTL());
		await("the revocation at the next tick").until(() -> {
			this.clock.advance(Duration.ofMillis(2));
			return ttl.isDone();
		});
		assertThat(ttl).isCompletedWithValue(0L);
		silent.forget();
		this.clients.set(this.clients.indexOf(silent), new Client());
	}

	private Attempt enter(Kind kind, int client) {
		Attempt attempt = start(kind, this.clients.get(client));
		settle();
		return attempt;
	}

	private Attempt start(Kind kind, Client client) {
		client.mayKeepKey |= !client.attempts().isEmpty();
		Attempt attempt = new Attempt(kind, client);
		this.running.add(attempt);
		return attempt;
	}

	private void settle() {
		boolean moved = true;
		while (moved) {
			moved = List.copyOf(this.running).stream().anyMatch(Attempt::step);
		}
	}

	private List<Client> holders() {
		return this.clients.stream().filter((client) -> client.holds).toList();
	}

	private List<KeyValue> queue() {
		return this.store.range(LockKeys.oldest(PREFIX).toBuilder().clearLimit().build()).join().getKvsList();
	}

	private static <T> T pick(List<T> choices, SplittableRandom random) {
		return choices.get(random.nextInt(choices.size()));
	}

	enum Kind {

		LOCK("mutex: session is expired"), ELECTION("election: not leader");

		private final String lost;

		Kind(String lost) {
			this.lost = lost;
		}

	}

	/** A repeated call is a retry, or comes from another thread that shares the lease. */
	private enum Act {

		ASK, RELEASE, REPEAT, WITHDRAW, EXPIRE, CANCEL, STOP_MEMBER

	}

	/** The owner of a lease, which believes the responses that it gets. */
	private final class Client {

		private final KvStore store = CoordinationHistoryTests.this.store;

		private final long lease = this.store.leaseGrant(Requests.leaseGrant(HALF_TTL.multipliedBy(2))).join().getID();

		private boolean holds;

		/**
		 * Whether its key may outlast its calls, since they overlapped or a campaign
		 * failed.
		 */
		private boolean mayKeepKey;

		/**
		 * Whether its key was first in the queue after the last step of one of its calls.
		 */
		private boolean first;

		List<Attempt> attempts() {
			return CoordinationHistoryTests.this.running.stream().filter((each) -> each.client.equals(this)).toList();
		}

		void renew() {
			assertThat(this.store.leaseKeepAlive(this.lease).join().getTTL()).isPositive();
		}

		void release() {
			this.store.deleteRange(Requests.delete(LockKeys.key(PREFIX, this.lease))).join();
			forget();
			this.mayKeepKey &= !attempts().isEmpty();
		}

		/**
		 * If it was its turn, a response that is under way is about a hold that has
		 * ended.
		 */
		void forget() {
			attempts().forEach((attempt) -> attempt.outdated |= this.first);
			this.holds = false;
			this.first = false;
		}

	}

	/** A call on a member of its own. */
	private final class Attempt {

		private final SteppedStore steps = new SteppedStore(CoordinationHistoryTests.this.store);

		private final OpenCalls member = new OpenCalls();

		private final Client client;

		private final CoordinationCall<?> call;

		private final CompletableFuture<?> outcome;

		private boolean outdated;

		Attempt(Kind kind, Client client) {
			this.client = client;
			this.call = switch (kind) {
				case LOCK -> new LockCall(this.steps, this.member,
						LockRequest.newBuilder().setName(NAME).setLease(client.lease).build());
				case ELECTION -> new CampaignCall(this.steps, this.member,
						CampaignRequest.newBuilder().setName(NAME).setLease(client.lease).build());
			};
			this.outcome = this.call.run();
		}

		void cancel() {
			this.outdated = true;
			this.call.cancel();
		}

		@Nullable String error() {
			return this.outcome
				.handle((response, failure) -> (failure != null) ? Futures.unwrap(failure).getMessage() : "none")
				.getNow("waiting");
		}

		boolean step() {
			boolean moved = this.steps.step();
			List<KeyValue> queue = queue();
			this.client.first = !queue.isEmpty() && queue.get(0).getLease() == this.client.lease;
			if (this.outcome.isDone()) {
				CoordinationHistoryTests.this.running.remove(this);
				assertThat(this.member.size()).as("waits that outlast their call").isZero();
				if (!this.outcome.isCompletedExceptionally()) {
					won();
				}
			}
			return moved;
		}

		private void won() {
			if (this.outdated) {
				this.client.mayKeepKey = true;
				return;
			}
			boolean repeated = this.client.holds;
			this.client.holds = true;
			assertThat(holders()).as("the winner is the only holder, and its lease lives").containsExactly(this.client);
			long token = (this.outcome.join() instanceof CampaignResponse response) ? response.getLeader().getRev()
					: queue().get(0).getCreateRevision();
			if (repeated) {
				assertThat(token).as("the token of the same hold").isEqualTo(CoordinationHistoryTests.this.lastToken);
			}
			else {
				assertThat(token).as("the token of a new hold").isGreaterThan(CoordinationHistoryTests.this.lastToken);
			}
			CoordinationHistoryTests.this.lastToken = token;
		}

	}

}
