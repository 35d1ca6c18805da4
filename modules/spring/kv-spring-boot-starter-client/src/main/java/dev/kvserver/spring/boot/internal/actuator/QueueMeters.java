package dev.kvserver.spring.boot.internal.actuator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToDoubleFunction;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.spring.boot.internal.support.GaugeSample;

/**
 * Gauges for the queues that this instance uses. A scrape gets the last statistics, which
 * a thread reads periodically and after the scrape.
 */
public final class QueueMeters implements MeterBinder, AutoCloseable {

	/** Combines the requests of one scrape. */
	private static final Duration DELAY = Duration.ofMillis(200);

	private final ScheduledExecutorService reader = DaemonThreads.timer("kv-queue-meters");

	private final Map<String, GaugeSample<KvQueue.Statistics>> samples = new ConcurrentHashMap<>();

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
		this.queues.thenAccept((all) -> bindAll(registry, all));
	}

	private void bindAll(MeterRegistry registry, List<KvQueues> all) {
		for (KvQueues each : all) {
			each.observe((queue) -> bind(registry, queue));
		}
	}

	private void bind(MeterRegistry registry, KvQueue<?> queue) {
		gauge(queue, "depth", "Items that are free or claimed", KvQueue.Statistics::depth).register(registry);
		gauge(queue, "delayed", "Items that are not due yet", KvQueue.Statistics::delayed).register(registry);
		gauge(queue, "failed", "Items that were given up", KvQueue.Statistics::failed).register(registry);
		gauge(queue, "age", "Age of the oldest item that is due", (read) -> read.age().toMillis() / 1000.0)
			.baseUnit("seconds")
			.register(registry);
	}

	private Gauge.Builder<?> gauge(KvQueue<?> queue, String name, String description,
			ToDoubleFunction<KvQueue.Statistics> figure) {
		GaugeSample<KvQueue.Statistics> sample = this.samples.computeIfAbsent(queue.name(),
				(any) -> new GaugeSample<>(this.reader, DELAY, queue::statistics));
		return Gauge.builder("kv.queue." + name, sample, (last) -> last.get(figure))
			.tag("queue", queue.name())
			.description(description);
	}

	@Override
	public void close() {
		this.reader.shutdownNow();
	}

}
