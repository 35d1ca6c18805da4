package dev.kvserver.server.internal.support.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which clients are evicted. All owners are on one event loop, whose tasks the test
 * runs.
 */
class ClientMemoryLimiterTests {

	private static final int LIMIT = 1_000_000;

	private final Queue<Runnable> tasks = new ArrayDeque<>();

	private final List<String> evicted = new ArrayList<>();

	private boolean loginRequired;

	private ClientMemoryLimiter memoryLimiter = new ClientMemoryLimiter(LIMIT, 0, () -> this.loginRequired);

	private ClientMemoryLimiter.Loop loop = this.memoryLimiter.newLoop(this.tasks::add, () -> true);

	private long now;

	@Test
	void largeStreamsAreEvictedAndTheirConnectionStays() {
		MemoryAccount proxy = connect("proxy", "host", 5_000);
		stream(proxy, "before", 3_000);
		for (int i = 0; i < 100; i++) {
			stream(proxy, "large", 100_000);
			stream(proxy, "small", 3_000);
		}
		assertThat(this.evicted).hasSizeGreaterThan(90).containsOnly("large");
		assertThat(this.memoryLimiter.bytes()).isBetween(LIMIT / 2L, (long) LIMIT);
	}

	@Test
	void aFloodOfSmallHoldersDisplacesNeitherOldNorActiveClients() {
		stream(connect("old", "host", 5_000), "old", 50_000);
		for (int i = 0; i < 300; i++) {
			connect("flood", "host", 5_000);
		}
		MemoryAccount active = connect("active", "host", 5_000);
		for (int i = 0; i < 2_000; i++) {
			active.touch(++this.now);
			connect("flood", "host", 5_000);
		}
		assertThat(this.evicted).hasSizeGreaterThan(2_000).containsOnly("flood");
		assertThat(this.memoryLimiter.bytes()).isLessThanOrEqualTo(LIMIT);
	}

	@Test
	void aFloodDoesNotDisplaceClientsOfOtherHosts() {
		for (int i = 0; i < 2_000; i++) {
			connect("flood", "attacker", 5_000);
			if (i % 100 == 0) {
				connect("client", "host " + i, 5_000);
			}
		}
		assertThat(this.evicted).containsOnly("flood");
	}

	@Test
	void anonymousClientsHaveAQuarterAlsoOnTheConnectionOfAUser() {
		this.loginRequired = true;
		MemoryAccount proxy = connect("proxy", "host", 5_000);
		for (int i = 0; i < 1_000; i++) {
			stream(proxy, "anonymous", 3_000);
			if (i % 5 == 0) {
				MemoryAccount user = proxy.newStream((int) ++this.now, () -> this.evicted.add("user"));
				user.open();
				user.keep(3_000);
				user.logIn();
			}
		}
		assertThat(this.evicted).containsOnly("anonymous");
		assertThat(this.memoryLimiter.bytes() - 200 * 3_000).isBetween(LIMIT / 8L, LIMIT / 4L + 10_000);
	}

	@Test
	void whatAnonymousClientsHaveInTransitIsPartOfTheirShare() {
		this.loginRequired = true;
		stream(connect("connection", "host", 5_000), "stream", 3_000).inTransit(LIMIT / 4);
		runTasks();
		assertThat(this.evicted).containsExactly("stream");
	}

	@Test
	void atTheLimitOfConnectionsOnlyAnonymousClientsMakeRoom() {
		this.memoryLimiter = new ClientMemoryLimiter(LIMIT, 2, () -> true);
		this.loop = this.memoryLimiter.newLoop(this.tasks::add, () -> true);
		connect("anonymous", "host", 1);
		connect("first user", "host", 1).logIn();
		connect("second user", "host", 1).logIn();
		assertThat(this.evicted).containsExactly("anonymous");
		assertThat(this.loop.connect("host", () -> this.evicted.add("refused"))).isNull();
	}

	@Test
	void aHolderOnAnotherEventLoopIsEvictedThereAndOnlyOnce() {
		Queue<Runnable> otherTasks = new ArrayDeque<>();
		MemoryAccount other = requireNonNull(this.memoryLimiter.newLoop(otherTasks::add, () -> true)
			.connect("host", () -> this.evicted.add("other")));
		other.keep(LIMIT - 10_000);
		connect("first", "host", 20_000);
		connect("second", "host", 20_000);
		assertThat(this.evicted).isEmpty();
		requireNonNull(otherTasks.poll()).run();
		assertThat(this.evicted).containsExactly("other");
		assertThat(this.memoryLimiter.bytes()).isEqualTo(40_000);
	}

	@Test
	void noUserIsEvictedForAnonymousClientsOfABusyEventLoop() {
		this.loginRequired = true;
		ClientMemoryLimiter.Loop busy = this.memoryLimiter.newLoop(new ArrayDeque<Runnable>()::add, () -> true);
		connect("user", "host", 5_000).logIn();
		for (int i = 0; i < 100; i++) {
			requireNonNull(busy.connect("host", () -> this.evicted.add("anonymous"))).keep(LIMIT / 50);
		}
		MemoryAccount late = requireNonNull(this.loop.connect("host", () -> this.evicted.add("late user")));
		late.logIn();
		keep(late, LIMIT / 2);
		assertThat(this.evicted).isEmpty();
	}

	@Test
	void closingAConnectionReleasesEverything() {
		MemoryAccount connection = connect("connection", "host", 5_000);
		MemoryAccount stream = stream(connection, "stream", 30_000);
		connection.close();
		stream.keep(-30_000);
		stream.close();
		assertThat(this.memoryLimiter.bytes()).isZero();
	}

	private MemoryAccount connect(String name, String host, long bytes) {
		return keep(requireNonNull(this.loop.connect(host, () -> this.evicted.add(name))), bytes);
	}

	private MemoryAccount stream(MemoryAccount connection, String name, long bytes) {
		MemoryAccount stream = connection.newStream((int) ++this.now, () -> this.evicted.add(name));
		stream.open();
		return keep(stream, bytes);
	}

	private MemoryAccount keep(MemoryAccount account, long bytes) {
		account.touch(++this.now);
		account.keep(bytes);
		runTasks();
		return account;
	}

	private void runTasks() {
		for (Runnable task = this.tasks.poll(); task != null; task = this.tasks.poll()) {
			task.run();
		}
	}

}
