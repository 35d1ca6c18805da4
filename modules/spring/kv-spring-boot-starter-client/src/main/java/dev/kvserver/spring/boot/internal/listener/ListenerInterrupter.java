package dev.kvserver.spring.boot.internal.listener;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.beans.factory.ObjectProvider;

/**
 * Interrupts the calls that are still running after the listeners' shutdown phase, and
 * waits for them to end. It stops in the very next phase, so the beans that the listeners
 * use still work.
 */
public final class ListenerInterrupter extends PhasedLifecycle {

	private static final Log logger = LogFactory.getLog(ListenerInterrupter.class);

	/**
	 * A fixed wait, since Spring's timeout per shutdown phase may be too short for a
	 * rollback.
	 */
	private static final int WAIT_SECONDS = 30;

	private final ObjectProvider<KvListenerLifecycle> listeners;

	private volatile Supplier<CompletableFuture<Void>> interrupt = () -> CompletableFuture.completedFuture(null);

	/**
	 * Takes a provider, since Spring stops a bean before its dependencies, regardless of
	 * their phases.
	 */
	public ListenerInterrupter(ObjectProvider<KvListenerLifecycle> listeners) {
		super(KvListenerLifecycle.PHASE - 1);
		this.listeners = listeners;
	}

	@Override
	public void start() {
		this.interrupt = this.listeners.getObject()::interrupt;
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		try {
			this.interrupt.get().get(WAIT_SECONDS, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.warn("A @KvListener method still runs " + WAIT_SECONDS
					+ " seconds after it was interrupted. The application stops without waiting for it");
		}
	}

}
