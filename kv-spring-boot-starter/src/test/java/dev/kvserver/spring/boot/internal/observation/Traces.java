package dev.kvserver.spring.boot.internal.observation;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import brave.baggage.BaggageField;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientObservationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerObservationAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerTransportAutoConfiguration;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.brave.autoconfigure.BraveAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Applications with Brave as their tracer, and the spans that they have sampled. */
final class Traces extends SpanHandler {

	/** An application without a tracer. */
	static final ApplicationContextRunner UNTRACED = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
				KvIntegrationAutoConfiguration.class, KvShedLockAutoConfiguration.class,
				KvServerObservationAutoConfiguration.class, KvClientObservationAutoConfiguration.class,
				ObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone", "kv.client.request-timeout=60s", "kv.lock.time-to-live=5m");

	private final List<MutableSpan> begun = new CopyOnWriteArrayList<>();

	private final List<MutableSpan> ended = new CopyOnWriteArrayList<>();

	/** An application whose client uses the embedded server. */
	ApplicationContextRunner embedded() {
		return UNTRACED
			.withConfiguration(
					AutoConfigurations.of(BraveAutoConfiguration.class, MicrometerTracingAutoConfiguration.class))
			.withPropertyValues("management.tracing.sampling.probability=1")
			.withBean(SpanHandler.class, () -> this);
	}

	/** An application with a client port. */
	ApplicationContextRunner server() {
		return embedded().withConfiguration(AutoConfigurations.of(KvServerTransportAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");
	}

	/** An application whose client uses the server of another one. */
	ApplicationContextRunner clientOf(ApplicationContext server) {
		return embedded().withPropertyValues("kv.server.mode=external",
				"kv.client.endpoints=127.0.0.1:" + server.getBean(KvServer.class).port());
	}

	/** Runs work in a new trace, and returns the span at its root. */
	MutableSpan trace(ApplicationContext context, String name, Observation.CheckedRunnable<Exception> work)
			throws Exception {
		ObservationRegistry registry = context.getBean(ObservationRegistry.class);
		Observation.createNotStarted(name, registry).observeChecked(() -> {
			Observation caller = registry.getCurrentObservation();
			work.run();
			assertThat(registry.getCurrentObservation()).isSameAs(caller);
		});
		return only(name);
	}

	@Override
	public boolean begin(TraceContext context, MutableSpan span, @Nullable TraceContext parent) {
		return this.begun.add(span);
	}

	@Override
	public boolean end(TraceContext context, MutableSpan span, Cause cause) {
		BaggageField.getAllValues(context).forEach((name, value) -> span.tag("baggage." + name, value));
		return this.ended.add(span);
	}

	/** All spans without a parent, also those that are still running. */
	List<MutableSpan> roots() {
		return this.begun.stream().filter((span) -> span.parentId() == null).toList();
	}

	/** Waits for a number of spans with a name, and returns them as they have ended. */
	List<MutableSpan> named(String name, int count) {
		return await(name).until(() -> this.ended.stream().filter((span) -> name.equals(span.name())).toList(),
				(spans) -> spans.size() >= count);
	}

	MutableSpan only(String name) {
		List<MutableSpan> spans = named(name, 1);
		assertThat(spans).hasSize(1);
		return spans.get(0);
	}

	/** The children of a span that have ended, in that order. */
	List<MutableSpan> children(MutableSpan parent) {
		return children(parent.traceId(), parent.id());
	}

	List<MutableSpan> children(String trace, String parent) {
		return this.ended.stream()
			.filter((span) -> trace.equals(span.traceId()) && parent.equals(span.parentId()))
			.toList();
	}

	/** The names of the children, without the services of methods. */
	List<String> below(MutableSpan parent) {
		return children(parent).stream().map((span) -> span.name().replaceFirst(".*/", "")).toList();
	}

	/** A client that starts no traces, and is closed with the context. */
	static KvClient pollingClient(ConfigurableApplicationContext context) {
		KvClient client = KvClient.builder(context.getBean(KvStore.class))
			.tracer(context.getBean(KvTracer.class))
			.startTraces(false)
			.build();
		context.addApplicationListener((ContextClosedEvent event) -> client.close());
		return client;
	}

}
