package dev.kvserver.spring.config.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.spring.boot.internal.config.ConfigImport;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.config.KvConfigProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reloads imported configuration when it changes. Events of the watches only trigger a
 * reload, which reads everything at the same revision. A change that the application
 * fails to use is undone. Thread-safe.
 */
public final class KvConfigWatch extends PhasedLifecycle implements ConfigImport, Recoverable {

	private static final Log logger = LogFactory.getLog(KvConfigWatch.class);

	/** Only used by the thread that reloads. */
	private final Backoff backoff = new Backoff(Backoff.DEFAULT_INITIAL, Backoff.DEFAULT_MAX, System.nanoTime());

	private final @Nullable ImportedConfig config;

	private final KvConfigRefresher refresher;

	private final boolean watching;

	private final Duration settleTime;

	private final String prefix;

	private final String format;

	/** Whether a reload is scheduled. */
	private final AtomicBoolean changed = new AtomicBoolean();

	/** Whether a change is being applied. */
	private volatile boolean refreshing;

	/** Applies the last change without waiting for the settle time. */
	private volatile Runnable skipSettleTime = () -> {
	};

	private volatile List<KvWatch> watches = List.of();

	/** Discards tasks after a stop. Each start replaces it. */
	private volatile ScheduledThreadPoolExecutor thread = DaemonThreads.timer("kv-config");

	/**
	 * Creates the lifecycle.
	 * @param config the imported configuration, {@code null} if there is none
	 * @param refresher reloads it
	 * @param properties whether and how to watch
	 */
	public KvConfigWatch(@Nullable ImportedConfig config, KvConfigRefresher refresher, KvConfigProperties properties) {
		super(DEFAULT_PHASE);
		this.config = config;
		this.refresher = refresher;
		this.watching = properties.isWatch();
		this.settleTime = properties.getSettleTime();
		this.prefix = properties.getPrefix();
		this.format = properties.getFormat().name().toLowerCase(Locale.ROOT).replace('_', '-');
	}

	@Override
	public void start() {
		this.thread = DaemonThreads.timer("kv-config");
		this.changed.set(false);
		setRunning(true);
		if (this.config != null && this.watching) {
			this.config.accept();
			this.watches = this.config.watch(new Listener(this.config));
		}
	}

	@Override
	public void stop() {
		setRunning(false);
		this.watches.forEach(KvWatch::close);
		this.thread.shutdownNow();
	}

	@Override
	public String prefix() {
		return this.prefix;
	}

	@Override
	public String format() {
		return this.format;
	}

	@Override
	public List<KvConfigRefusal> refusals() {
		return (this.config != null) ? this.config.refusals() : List.of();
	}

	@Override
	public void reset() {
		ImportedConfig source = this.config;
		if (source != null && this.watching && isRunning()) {
			CompletableFuture.runAsync(() -> reset(source), this.thread).join();
		}
	}

	@Override
	public Progress recover() {
		Progress watched = this.watches.stream()
			.map((watch) -> ((Recoverable) watch).recover())
			.max(Comparator.naturalOrder())
			.orElse(Progress.DONE);
		if (watched != Progress.DONE) {
			return watched;
		}
		this.skipSettleTime.run();
		return (isRunning() && (this.changed.get() || this.refreshing)) ? Progress.PENDING : Progress.DONE;
	}

	private void reset(ImportedConfig source) {
		try {
			if (source.reset()) {
				this.refresher.refresh();
			}
		}
		catch (RuntimeException ex) {
			logger.error("The application has failed while its imported configuration was reset", ex);
		}
		source.accept();
	}

	@SuppressWarnings("FutureReturnValueIgnored") // failures are handled
	private void schedule(Duration delay, Runnable task) {
		this.thread.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
	}

	/**
	 * Reloads, and retries until the server responds, since the watches do not deliver an
	 * event again.
	 */
	private void refresh(ImportedConfig source) {
		this.refreshing = true;
		this.changed.set(false);
		int outages = source.outages();
		try {
			this.refresher.refresh();
			source.accept();
		}
		catch (RuntimeException ex) {
			if (isRunning() && source.outages() == outages) {
				revert(source, ex);
			}
		}
		if (source.outages() != outages) {
			logger.debug("Imported configuration has changed, but the server does not respond");
			this.changed.set(true);
			schedule(this.backoff.next(), () -> refresh(source));
		}
		else {
			this.backoff.reset();
		}
		this.refreshing = false;
	}

	/** Undoes a change and refreshes again, since some beans may already use it. */
	private void revert(ImportedConfig source, RuntimeException failure) {
		List<String> keys = source.beginRevert();
		try {
			if (!keys.isEmpty()) {
				this.refresher.refresh();
			}
		}
		catch (RuntimeException ex) {
			logger.error("The application has also failed to use the previous imported configuration", ex);
		}
		finally {
			source.endRevert();
		}
		if (keys.isEmpty()) {
			logger.error("Imported configuration cannot be reloaded. The previous one remains in effect", failure);
			return;
		}
		logger.error("The change of the keys " + keys
				+ " cannot be used. Their previous values remain in effect until one of them changes again. "
				+ "Correct them before the next start, which reads the store", failure);
	}

	private final class Listener implements KvWatchListener {

		private final ImportedConfig source;

		Listener(ImportedConfig source) {
			this.source = source;
		}

		private void changed() {
			if (KvConfigWatch.this.changed.compareAndSet(false, true)) {
				CompletableFuture<Boolean> settled = new CompletableFuture<>();
				var unused = settled.thenRun(() -> schedule(Duration.ZERO, () -> refresh(this.source)));
				Runnable settle = () -> settled.complete(true);
				KvConfigWatch.this.skipSettleTime = settle;
				schedule(KvConfigWatch.this.settleTime, settle);
			}
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			changed();
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		@Override
		public long onCompacted(long compactRevision) {
			changed();
			return compactRevision;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			logger.error("Imported configuration is no longer updated, since the server has rejected the watch", cause);
		}

	}

}
