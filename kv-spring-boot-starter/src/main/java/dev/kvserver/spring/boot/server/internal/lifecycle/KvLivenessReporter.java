package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.concurrent.Executor;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Publishes the application's liveness state. The state becomes {@code BROKEN} when the
 * server has been down for too long, so that the platform can restart the application. It
 * returns to {@code CORRECT} when the server is up again.
 */
public final class KvLivenessReporter implements ApplicationListener<ApplicationReadyEvent>, DisposableBean {

	private final KvServer server;

	private final ApplicationContext context;

	/** Publishes the states in order. Its thread exits when idle. */
	private final Executor publisher = DaemonThreads.pool("kv-liveness", 1);

	private final Runnable unsubscribe;

	public KvLivenessReporter(KvServer server, ApplicationContext context) {
		this.server = server;
		this.context = context;
		this.unsubscribe = ServerInternals.of(server).onLiveChange(this::publishLater);
	}

	/**
	 * Publishes on another thread. A listener may close the application context, and
	 * closing the context waits for the server's threads.
	 */
	private void publishLater(boolean live) {
		this.publisher.execute(() -> publish(live));
	}

	private void publish(boolean live) {
		AvailabilityChangeEvent.publish(this.context, live ? LivenessState.CORRECT : LivenessState.BROKEN);
	}

	/**
	 * Publishes the broken state again if necessary, since Spring Boot has just published
	 * that the application is live.
	 */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		if (!this.server.health().live()) {
			publish(false);
		}
	}

	@Override
	public void destroy() {
		this.unsubscribe.run();
	}

}
