package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;

/**
 * Gauges for the queues that this instance uses. A scrape gets the last statistics, which
 * a thread reads periodically and after the scrape.
 */
public final class QueueMeters implements MeterBinder, AutoCloseable {

	private static final Log logger = LogFactory.getLog(QueueMeters.class);

	private static final long PERIOD_SECONDS = 10;

	private final ScheduledExecutorService reader = DaemonThreads.timer("kv-queue-meters");

	private final Map<String, Sample> samples = new ConcurrentHashMap<>();

	/** Completed when all beans exist, since the queues may depend on a registry. */
	private final CompletableFuture<List<KvQueues>> queues = new CompletableFuture<>();

	private final ObjectProvider<KvQueues> beans;

	public QueueMeters(ObjectProvider<KvQueues> beans) {
		this.beans = beans;
	}

	@EventListener(ContextRefreshedEvent.class)
	void findQueues() {
		this.queues.complete(this.beans.stream().toList());
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the queues are never completed with a
													// failure
	public void bindTo(MeterRegistry registry) {
		this.queues.thenAccept((all) -> all.forEach((each) -> each.observe((queue) -> bind(registry, queue))));
	}

	private void bind(MeterRegistry registry, KvQueue<?> queue) {
		Sample sample = this.samples.computeIfAbsent(queue.name(), (name) -> new Sample(queue).start());
		sample.gauge("depth", "Items that are free or claimed", KvQueue.Statistics::depth).register(registry);
		sample.gauge("delayed", "Items that are not due yet", KvQueue.Statistics::delayed).register(registry);
		sample.gauge("failed", "Items that were given up", KvQueue.Statistics::failed).register(registry);
		sample.gauge("age", "Age of the oldest item that is due", (read) -> read.age().toMillis() / 1000.0)
			.baseUnit("seconds")
			.register(registry);
	}

	@Override
	public void close() {
		this.reader.shutdownNow();
	}

	/** The last statistics of a queue. */
	@SuppressWarnings("FutureReturnValueIgnored") // the task handles its failures
	private final class Sample {

		private final KvQueue<?> queue;

		private final AtomicBoolean requested = new AtomicBoolean();

		private volatile KvQueue.@Nullable Statistics last;

		Sample(KvQueue<?> queue) {
			this.queue = queue;
		}

		Sample start() {
			QueueMeters.this.reader.scheduleWithFixedDelay(this::read, PERIOD_SECONDS, PERIOD_SECONDS,
					TimeUnit.SECONDS);
			return this;
		}

		Gauge.Builder<Sample> gauge(String name, String description, ToDoubleFunction<KvQueue.Statistics> value) {
			return Gauge.builder("kv.queue." + name, this, (sample) -> sample.get(value))
				.tag("queue", this.queue.name())
				.description(description);
		}

		private double get(ToDoubleFunction<KvQueue.Statistics> value) {
			if (this.requested.compareAndSet(false, true)) {
				// The delay combines the requests of one scrape.
				QueueMeters.this.reader.schedule(this::read, 200, TimeUnit.MILLISECONDS);
			}
			KvQueue.Statistics known = this.last;
			return (known != null) ? value.applyAsDouble(known) : Double.NaN;
		}

		private void read() {
			try {
				this.last = this.queue.statistics();
			}
			catch (RuntimeException ex) {
				this.last = null;
				logger.debug("Failed to read the statistics of the queue " + this.queue.name(), ex);
			}
			this.requested.set(false);
		}

	}

}
