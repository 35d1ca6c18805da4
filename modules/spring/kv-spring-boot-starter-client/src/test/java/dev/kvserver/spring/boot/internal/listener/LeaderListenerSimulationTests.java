package dev.kvserver.spring.boot.internal.listener;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three instances with a leader's listener, while keys change, and the instances step
 * down, restart, lose their connections and are cut off. The seed decides the actions,
 * though not their timing. {@code -Dkv.seed} selects other seeds, and
 * {@code -Dkv.simulations} their number.
 */
@Tag("more-integration")
class LeaderListenerSimulationTests extends ListenerInstances {

	private static final int STEPS = 150;

	/** All changes, in the order of the store. */
	private final List<Change> changes = new ArrayList<>();

	/** What the listeners have completed, by the token of their leadership. */
	private final Map<Long, List<Record>> terms = new ConcurrentHashMap<>();

	private int started;

	static LongStream seeds() {
		long first = Long.getLong("kv.seed", 1);
		return LongStream.range(first, first + Integer.getInteger("kv.simulations", 2));
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void orderlyHandOversDeliverEachChangeExactlyOnce(long seed) {
		simulate(seed, Action.STEP_DOWN, Action.RESTART, Action.RECONNECT);
		assertThat(inOrderOfTerms().stream().flatMap(List::stream)).containsExactlyElementsOf(this.changes);
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void failuresLoseNoChange(long seed) {
		simulate(seed, Action.STEP_DOWN, Action.RESTART, Action.RECONNECT, Action.CUT_OFF, Action.EXPIRE);
		assertThat(inOrderOfTerms().stream().flatMap(List::stream)).noneMatch(Gap.class::isInstance);
		assertEachChangeArrivesInOrderOrIsInAGap();
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void changesThatACompactionRemovesAreReportedAsAGap(long seed) {
		simulate(seed, Action.values());
		assertEachChangeArrivesInOrderOrIsInAGap();
	}

	private void simulate(long seed, Action... faults) {
		SplittableRandom random = new SplittableRandom(seed);
		for (int i = 0; i < 3; i++) {
			start();
		}
		for (int step = 0; step < STEPS; step++) {
			write(random);
			if (random.nextInt(5) == 0) {
				// The leader is chosen more often than the followers.
				Instance target = random.nextBoolean() ? leader() : this.instances.get(random.nextInt(3));
				apply(faults[random.nextInt(faults.length)], target, random);
			}
		}
		Change last = new Change(put("orders/last", "0"), "orders/last");
		this.changes.add(last);
		await("the last change").until(() -> this.terms.values().stream().anyMatch((term) -> term.contains(last)));
	}

	private void apply(Action action, Instance target, SplittableRandom random) {
		switch (action) {
			case STEP_DOWN -> target.elections().stepDown(ROLE).join();
			case RESTART -> {
				target.close();
				start();
			}
			case RECONNECT -> target.proxy.cut();
			case EXPIRE -> target.expire();
			case COMPACT -> compact();
			case CUT_OFF, CUT_OFF_AND_COMPACT -> {
				target.disconnect();
				write(random);
				write(random);
				if (action == Action.CUT_OFF_AND_COMPACT) {
					compact();
				}
				target.expire();
				write(random);
				target.reconnect();
			}
		}
	}

	private void write(SplittableRandom random) {
		String key = "orders/" + random.nextInt(8);
		String millis = Integer.toString(random.nextInt(4) == 0 ? random.nextInt(20) : 0);
		switch (random.nextInt(4)) {
			case 0 -> {
				List<String> keys = List.of(key, key + "/invoice", key + "/parcel");
				long revision = putTogether(keys, millis);
				keys.forEach((each) -> this.changes.add(new Change(revision, each)));
			}
			case 1 -> {
				if (this.client.get(key) != null) {
					this.changes.add(new Change(delete(key), key));
				}
			}
			default -> this.changes.add(new Change(put(key, millis), key));
		}
	}

	private void start() {
		new Instance("instance-" + ++this.started).start(Orders.class, () -> new Orders(this.terms));
	}

	private Instance leader() {
		return await("a leader")
			.until(() -> this.instances.stream().filter((each) -> each.leadership() != null).findFirst(),
					(found) -> found.isPresent())
			.orElseThrow();
	}

	private List<List<Record>> inOrderOfTerms() {
		return List.copyOf(new TreeMap<>(this.terms).values());
	}

	/**
	 * A term begins no later than the first change that nobody has handled, and then
	 * leaves nothing out. Only a gap lets it move on, to the revision that it reports.
	 */
	private void assertEachChangeArrivesInOrderOrIsInAGap() {
		int firstUnhandled = 0;
		for (List<Record> term : inOrderOfTerms()) {
			int next = -1;
			boolean afterGap = false;
			for (Record record : term) {
				int index = this.changes.indexOf(record);
				if (record instanceof Gap gap) {
					afterGap = true;
					next = (int) this.changes.stream().filter((each) -> each.revision() < gap.revision()).count();
				}
				// The existing keys that follow a gap look like changes out of order.
				else if (!afterGap || index == next) {
					assertThat(index).as("the place of %s in %s", record, term)
						.isBetween(Math.max(next, 0), (next < 0) ? firstUnhandled : next);
					next = index + 1;
				}
				firstUnhandled = Math.max(firstUnhandled, next);
			}
		}
		assertThat(firstUnhandled).isEqualTo(this.changes.size());
	}

	private enum Action {

		STEP_DOWN, RESTART, RECONNECT, EXPIRE, CUT_OFF, COMPACT, CUT_OFF_AND_COMPACT

	}

	record Change(long revision, String key) {
	}

	record Gap(long revision) {
	}

	static class Orders {

		private final Map<Long, List<Record>> terms;

		private volatile List<Record> term = List.of();

		Orders(Map<Long, List<Record>> terms) {
			this.terms = terms;
		}

		@EventListener
		void granted(KvLeadershipGrantedEvent event) {
			this.term = new CopyOnWriteArrayList<>();
			this.terms.put(event.leadership().token(), this.term);
		}

		/** The value says for how many milliseconds the work goes on. */
		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		CompletableFuture<Void> changed(Integer millis, KvEvent event) {
			List<Record> current = this.term;
			return CompletableFuture.runAsync(() -> current.add(new Change(event.revision(), event.keyText())),
					CompletableFuture.delayedExecutor((millis != null) ? millis : 0, TimeUnit.MILLISECONDS));
		}

		@EventListener
		void missed(KvDeletionsMissedEvent event) {
			this.term.add(new Gap(event.revision()));
		}

	}

}
