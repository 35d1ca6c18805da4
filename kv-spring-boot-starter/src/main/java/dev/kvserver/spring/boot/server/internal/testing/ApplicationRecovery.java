package dev.kvserver.spring.boot.server.internal.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.internal.runtime.Recoverable.Progress;
import dev.kvserver.client.internal.runtime.Resettable;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.internal.testing.MockedBeans;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultEmbeddedServer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Waits until the application under test has recovered: each election candidate is either
 * the leader or waiting for its turn, services are registered, listeners have received
 * their events, caches are in use, and imported configuration is current. Because this
 * class is a post-processor, it finds the clients without creating lazy beans or calling
 * mocks. Thread-safe.
 */
public final class ApplicationRecovery implements BeanPostProcessor {

	/** The name of this bean. The bean only exists in test contexts. */
	public static final String BEAN_NAME = "kvApplicationRecovery";

	private static final Log logger = LogFactory.getLog(ApplicationRecovery.class);

	private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(15);

	private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(2);

	private static final Duration IMPAIRED_TIMEOUT = Duration.ofMillis(500);

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	/**
	 * The number of consecutive idle polling rounds to wait for. One round is not enough,
	 * since a {@link Recoverable} can cause work for another one that was already
	 * checked.
	 */
	private static final int QUIET_ROUNDS = 2;

	private final List<KvClient> clients = new CopyOnWriteArrayList<>();

	private final List<Recoverable> beans = new CopyOnWriteArrayList<>();

	/**
	 * Each {@link Recoverable} that has timed out, with its state at that time. It is not
	 * awaited again until it has recovered or its state gets worse.
	 */
	private final Map<Recoverable, Progress> stuck = Collections.synchronizedMap(new WeakHashMap<>());

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		if (bean instanceof KvClient client) {
			add(client);
		}
		else if (bean instanceof Recoverable part) {
			this.beans.add(part);
		}
		return bean;
	}

	/** Adds a client, so that its background work is awaited. Mocks are ignored. */
	public void add(KvClient client) {
		if (!MockedBeans.isMock(client)) {
			this.clients.add(client);
		}
	}

	/** Returns the {@link Resettable} features of all clients, such as locks. */
	public List<Resettable> resettables() {
		return this.clients.stream()
			.flatMap((client) -> ClientInternals.of(client).lifecycle().resettables().stream())
			.toList();
	}

	/**
	 * Blocks until the application has recovered. If it does not recover in time, this
	 * method only logs a warning, since the test may intend that outcome.
	 * @param server the server or the leader of the cluster, {@code null} if the test
	 * does not control it
	 * @param impaired whether an injected failure may prevent the recovery. If so, the
	 * wait is shorter
	 */
	public void await(@Nullable KvServer server, BooleanSupplier impaired) {
		long begin = System.nanoTime();
		Set<Long> checked = new HashSet<>();
		List<CompletableFuture<?>> renewals = new ArrayList<>();
		Recoverable leases = () -> renewals.stream().allMatch(CompletableFuture::isDone) ? Progress.DONE
				: Progress.PENDING;
		// The last time that any background work was waiting for the server (PENDING).
		// The timeout for the application's listeners (BUSY) starts at this time.
		Duration lastPending = Duration.ZERO;
		int quiet = 0;
		while (quiet < QUIET_ROUNDS) {
			if (server != null) {
				this.clients.forEach((client) -> renewals
					.addAll(ClientInternals.of(client).leases().renew((id) -> isMissing(id, server, checked))));
				// Wait for the server to settle only if it is the store's only server. A
				// server that shares its store may never finish its work.
				if (!DefaultEmbeddedServer.hasOtherServers(server.options()) && parts().findAny().isPresent()) {
					ServerInternals.of(server).controls().settle(PENDING_TIMEOUT);
				}
			}
			Duration waited = Duration.ofNanos(System.nanoTime() - begin);
			Duration busy = waited.minus(lastPending);
			Progress slowest = Stream.concat(Stream.of(leases), parts())
				.map((part) -> progress(part, waited, busy))
				.max(Comparator.naturalOrder())
				.orElseThrow();
			lastPending = (slowest == Progress.PENDING) ? waited : lastPending;
			quiet = (slowest == Progress.DONE) ? quiet + 1 : 0;
			if (quiet == 0) {
				if (waited.compareTo(IMPAIRED_TIMEOUT) > 0 && impaired.getAsBoolean()) {
					return;
				}
				LockSupport.parkNanos(this, PAUSE_NANOS);
			}
		}
	}

	/**
	 * Whether the server no longer has the lease. Returns {@code true} only once per
	 * lease. The caller then renews the lease, since a client only notices that a lease
	 * is gone when it tries to renew the lease.
	 */
	private static boolean isMissing(long lease, KvServer server, Set<Long> checked) {
		if (!checked.contains(lease)) {
			checked.addAll(ServerInternals.of(server).controls().leases());
		}
		return checked.add(lease);
	}

	private Stream<Recoverable> parts() {
		return Stream.concat(
				this.clients.stream().flatMap((client) -> ClientInternals.of(client).lifecycle().backgroundWork()),
				this.beans.stream());
	}

	/**
	 * Returns the progress of the given background work. Work that has timed out counts
	 * as done.
	 */
	private Progress progress(Recoverable part, Duration waited, Duration busy) {
		Progress progress = part.recover();
		// Ignore work that has timed out before, unless its state gets worse. A mere
		// change of state is not enough, since a watch without a server alternates
		// between BUSY and PENDING.
		if (progress != Progress.DONE && progress.compareTo(this.stuck.getOrDefault(part, Progress.DONE)) <= 0) {
			return Progress.DONE;
		}
		this.stuck.remove(part);
		if (progress == Progress.DONE) {
			return Progress.DONE;
		}
		Duration timeout = (progress == Progress.BUSY) ? BUSY_TIMEOUT : PENDING_TIMEOUT;
		if (((progress == Progress.BUSY) ? busy : waited).compareTo(timeout) < 0) {
			return progress;
		}
		this.stuck.put(part, progress);
		logger.warn("The test continues, although a " + part.getClass().getNestHost().getSimpleName()
				+ " of the application has not recovered within " + timeout.toSeconds() + " seconds");
		return Progress.DONE;
	}

}
