package dev.kvserver.spring.boot.server.internal.embedded;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Lets a starting application wait for a majority of its cluster. The other instances can
 * take so long to start that an ordinary request would time out. The wait ends when there
 * is a majority, after {@code kv.cluster.start-timeout}, when the member has to leave its
 * cluster, or when the JVM shuts down. A single server never waits. Thread-safe.
 */
public final class MajorityWait implements AutoCloseable {

	private static final Executor LATER = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS,
			DaemonThreads.ASYNC);

	private final KvServer server;

	private final long timeoutNanos;

	private final long beginNanos = System.nanoTime();

	/** Completes when the wait ends. The value tells whether there is a majority. */
	private final CompletableFuture<Boolean> end = new CompletableFuture<>();

	public MajorityWait(KvServer server, Duration timeout) {
		this.server = server;
		this.timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
		if (!DefaultEmbeddedServer.hasOtherServers(server.options())) {
			this.end.complete(true);
			return;
		}
		LATER.execute(this::look);
	}

	private void look() {
		if (this.end.isDone() || System.nanoTime() - this.beginNanos >= this.timeoutNanos || JvmShutdown.hasBegun()
				|| hasLeft()) {
			this.end.complete(false);
		}
		else if (hasMajority()) {
			this.end.complete(true);
		}
		else {
			LATER.execute(this::look);
		}
	}

	private boolean hasLeft() {
		try {
			ServerInternals.of(this.server).requireMember();
			return false;
		}
		catch (MembershipException | UnsupportedFormatException ex) {
			return true;
		}
	}

	/**
	 * Whether the cluster has a majority. This instance may still be joining, since it
	 * can already forward its calls to the members.
	 */
	private boolean hasMajority() {
		KvServerHealth health = this.server.health();
		KvClusterStatus cluster = this.server.cluster();
		return (health.up() && health.reason().isEmpty()) || (cluster != null && cluster.leaderId() != 0);
	}

	/**
	 * Ends the wait once the given application has started and its runners have finished.
	 */
	public void endWithStartOf(ConfigurableApplicationContext context) {
		if (this.end.isDone()) {
			return;
		}
		boolean runners = context.getBeanNamesForType(ApplicationArguments.class, false, false).length > 0;
		context.addApplicationListener(new ApplicationListener<ApplicationEvent>() {

			@Override
			public void onApplicationEvent(ApplicationEvent event) {
				boolean started = runners ? event instanceof AvailabilityChangeEvent<?> change
						&& change.getState() instanceof ReadinessState : event instanceof ContextRefreshedEvent;
				if (started && event.getSource() == context) {
					context.removeApplicationListener(this);
					close();
				}
			}

		});
	}

	/**
	 * Returns a stage that completes when the wait ends.
	 * @return a stage whose value tells whether there is a majority
	 */
	public CompletionStage<Boolean> end() {
		return this.end.minimalCompletionStage();
	}

	/** Blocks, and returns whether the wait has ended. An interrupt ends the wait. */
	boolean await(long millis) {
		try {
			this.end.get(millis, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			close();
		}
		catch (ExecutionException | TimeoutException ex) {
			return false;
		}
		return true;
	}

	boolean hasSucceeded() {
		return this.end.getNow(false);
	}

	/**
	 * Ends the wait. Closing again does nothing.
	 */
	@Override
	public void close() {
		this.end.complete(false);
	}

}
