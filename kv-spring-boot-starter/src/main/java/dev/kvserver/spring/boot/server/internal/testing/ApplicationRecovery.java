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
 * Waits until the application under test has recovered: candidates lead or wait for
 * another leader, services are registered, listeners have received their events, caches
 * are in use, and imported configuration is current. As a post-processor, it finds the
 * clients without creating lazy beans or calling mocks. Thread-safe.
 */
public final class ApplicationRecovery implements BeanPostProcessor {

	/** The name of this bean, which only the contexts of tests have. */
	public static final String BEAN_NAME = "kvApplicationRecovery";

	private static final Log logger = LogFactory.getLog(ApplicationRecovery.class);

	private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(15);

	private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(2);

	private static final Duration IMPAIRED_TIMEOUT = Duration.ofMillis(500);

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	/** One part can cause work for another one that was already checked. */
	private static final int QUIET_ROUNDS = 2;

	private final List<KvClient> clients = new CopyOnWriteArrayList<>();

	private final List<Recoverable> beans = new CopyOnWriteArrayList<>();

	/**
	 * Parts that have timed out, and are only awaited again after a recovery or in a
	 * worse state.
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

	/** Includes the work of a client, unless it is a mock. */
	public void add(KvClient client) {
		if (!MockedBeans.isMock(client)) {
			this.clients.add(client);
		}
	}

	/** Returns the features of all clients that have locks. */
	public List<Resettable> resettables() {
		return this.clients.stream()
			.flatMap((client) -> ClientInternals.of(client).lifecycle().resettables().stream())
			.toList();
	}

	/**
	 * Blocks until the application has recovered. Logs a warning if it does not, which
	 * the test may intend.
	 * @param server the server or the leader of the cluster, {@code null} if the test
	 * does not control it
	 * @param impaired whether an injected failure may prevent the recovery, which
	 * shortens the wait
	 */
	public void await(@Nullable KvServer server, BooleanSupplier impaired) {
		long begin = System.nanoTime();
		Set<Long> checked = new HashSet<>();
		List<CompletableFuture<?>> renewals = new ArrayList<>();
		Recoverable leases = () -> renewals.stream().allMatch(CompletableFuture::isDone) ? Progress.DONE
				: Progress.PENDING;
		// Listeners get their time after the last part that needed the server.
		Duration lastPending = Duration.ZERO;
		int quiet = 0;
		while (quiet < QUIET_ROUNDS) {
			if (server != null) {
				this.clients.forEach((client) -> renewals
					.addAll(ClientInternals.of(client).leases().renew((id) -> isMissing(id, server, checked))));
				// Only a single server can always finish its work.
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

	/** Reports each lease once. Its client would not notice the loss before a renewal. */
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

	/** A part that has timed out counts as done. */
	private Progress progress(Recoverable part, Duration waited, Duration busy) {
		Progress progress = part.recover();
		// A watch without a server alternates between both unfinished states.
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
