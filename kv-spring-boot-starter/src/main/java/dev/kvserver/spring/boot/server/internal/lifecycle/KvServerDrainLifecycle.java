package dev.kvserver.spring.boot.server.internal.lifecycle;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;

/**
 * Drains the server while web servers shut down gracefully: clients are asked to
 * reconnect to another server, open streams end, and active calls can finish. The port
 * stays open and the store remains usable until the beans that need them have stopped.
 */
public final class KvServerDrainLifecycle extends PhasedLifecycle {

	/** The phase in which web servers wait for their active requests. */
	private static final int PHASE = DEFAULT_PHASE - 1024;

	private static final Log logger = LogFactory.getLog(KvServerDrainLifecycle.class);

	private final KvServer server;

	private final ApplicationContext context;

	/** Whether this lifecycle has changed the readiness state and has to restore it. */
	private volatile boolean drained;

	public KvServerDrainLifecycle(KvServer server, ApplicationContext context) {
		super(PHASE);
		this.server = server;
		this.context = context;
	}

	@Override
	public void start() {
		setRunning(true);
		if (this.drained) {
			this.drained = false;
			AvailabilityChangeEvent.publish(this.context, ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	@Override
	public void stop() {
		if (isRunning()) {
			setRunning(false);
			this.drained = true;
			AvailabilityChangeEvent.publish(this.context, ReadinessState.REFUSING_TRAFFIC);
			drain();
		}
	}

	private void drain() {
		try {
			this.server.drain();
		}
		catch (InterruptedException ex) {
			// The remaining calls end when the server is closed.
			Thread.currentThread().interrupt();
		}
	}

	/** Does not block, so that web servers can drain at the same time. */
	@Override
	public void stop(Runnable callback) {
		DaemonThreads.create("kv-server-drain", () -> stopAndReport(callback)).start();
	}

	private void stopAndReport(Runnable callback) {
		try {
			stop();
		}
		catch (RuntimeException ex) {
			logger.warn("The KV server could not be drained. Active calls will be aborted", ex);
		}
		finally {
			callback.run();
		}
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

}
