package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import dev.kvserver.jdbc.internal.log.SimulatedClients.Holder;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.Scheduler;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One to four instances on a simulated database and clock, with clients that write and
 * read all the time. A test adds faults, and says which progress it expects. Safety is
 * checked whenever time passes.
 */
final class DatabaseSimulation implements AutoCloseable {

	private final SplittableRandom random;

	private final SimulatedTime time = new SimulatedTime();

	private final SimulatedDatabase database;

	private final SimulatedClients clients;

	private final List<SimulatedInstance> instances = new ArrayList<>();

	private final List<Holder> holders = new ArrayList<>();

	private final Closer closer = new Closer();

	/** The engines need one, but nothing is started on it. */
	private final Scheduler scheduler = new Scheduler(this.time, this.closer, (thread, failure) -> {
	});

	private long lastMemberId;

	private DatabaseSimulation(SplittableRandom random, boolean synchronous) {
		this.random = random;
		this.database = new SimulatedDatabase(this.time, this.random, synchronous);
		this.clients = new SimulatedClients(this.time, this.database, this::anyInstance);
	}

	DatabaseSimulation(long seed, boolean synchronous) {
		this(new SplittableRandom(seed), synchronous);
		for (int i = 0; i <= seed % 4; i++) {
			add();
		}
		repeat(between(100, 700), () -> this.clients.put(anyInstance()));
		repeat(between(100, 700), () -> this.clients.read(anyInstance()));
		repeat(between(500, 2_000), this.clients::askForReceipt);
		observeLeases();
	}

	/** Has a synchronous standby. The test adds all instances and makes all calls. */
	static DatabaseSimulation empty() {
		DatabaseSimulation run = new DatabaseSimulation(new SplittableRandom(1), true);
		run.observeLeases();
		return run;
	}

	private void observeLeases() {
		repeat(50, () -> engines().forEach((engine) -> this.holders.forEach((holder) -> holder.observe(engine))));
	}

	SimulatedDatabase database() {
		return this.database;
	}

	SimulatedClients clients() {
		return this.clients;
	}

	List<SimulatedInstance> instances() {
		return List.copyOf(this.instances);
	}

	List<SimulatedEngine> engines() {
		return this.instances.stream().map(SimulatedInstance::engine).filter(Objects::nonNull).toList();
	}

	/** Returns a random number; both limits are inclusive. */
	int between(int least, int most) {
		return this.random.nextInt(least, most + 1);
	}

	<T> T any(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	SimulatedInstance anyInstance() {
		return any(this.instances);
	}

	/** Returns the oldest instance if none leads. */
	SimulatedInstance leader() {
		return Collections.max(this.instances, Comparator.comparingLong(SimulatedInstance::leadingTerm));
	}

	/** Starts a further instance. */
	SimulatedInstance add() {
		SimulatedInstance instance = new SimulatedInstance(++this.lastMemberId, this.time);
		this.instances.add(instance);
		instance.start(this.database, this.scheduler);
		return instance;
	}

	/** Kills an instance, and starts a new one. */
	void replace(SimulatedInstance instance) {
		instance.kill();
		this.instances.remove(instance);
		add();
	}

	/** Grants a lease that nobody renews. */
	Holder grant(int ttlSeconds) {
		Holder holder = this.clients.new Holder(ttlSeconds);
		this.holders.add(holder);
		expect("a grant", 1_000, holder::isGranted);
		return holder;
	}

	/** The holder stays on one instance for as long as that exists. */
	Holder grantAndKeepAlive(int ttlSeconds) {
		Holder holder = grant(ttlSeconds);
		SimulatedInstance home = anyInstance();
		repeat(250, () -> holder.keepAlive(this.instances.contains(home) ? home : anyInstance()));
		return holder;
	}

	void repeat(long periodMillis, Runnable action) {
		this.time.every(periodMillis, () -> {
			action.run();
			return true;
		});
	}

	void pass(long millis) {
		this.time.pass(millis);
		assertThat(this.clients.violations()).isEmpty();
	}

	/** Lets time pass until a condition holds. */
	void expect(String progress, long withinMillis, BooleanSupplier condition) {
		expect(progress, withinMillis, condition, () -> pass(100));
	}

	/** Repeats a step that lets time pass, until a condition holds. */
	void expect(String progress, long withinMillis, BooleanSupplier condition, Runnable step) {
		long end = this.time.millis() + withinMillis;
		while (!condition.getAsBoolean()) {
			assertThat(this.time.millis()).as("the time of %s, within %d ms", progress, withinMillis).isLessThan(end);
			step.run();
		}
	}

	/**
	 * Ends all faults, after which writes must succeed, and all instances must have them.
	 */
	void recover() {
		this.database.set(SimulatedDatabase.Condition.HEALTHY);
		for (SimulatedInstance instance : this.instances) {
			instance.setRoundTrip(2);
		}
		long since = this.time.millis();
		expect("a write", 45_000, () -> this.clients.acknowledgedMillis() > since);
		for (SimulatedInstance instance : this.instances) {
			AtomicBoolean checked = new AtomicBoolean();
			expect("a read on each instance", 45_000, checked::get, () -> {
				this.clients.readAll(instance, () -> checked.set(true));
				pass(200);
			});
		}
	}

	@Override
	public void close() {
		this.instances.forEach(SimulatedInstance::kill);
		this.closer.close();
	}

}
