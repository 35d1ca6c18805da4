package dev.kvserver.spring.boot.internal.observation;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientObservationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.testing.Spans;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.brave.autoconfigure.BraveAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** Applications with Brave as their tracer, and the spans that they have sampled. */
final class Traces extends Spans {

	/** An application whose client uses the embedded server. */
	ApplicationContextRunner embedded() {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvListenerAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
					KvIntegrationAutoConfiguration.class, KvShedLockAutoConfiguration.class,
					KvClientObservationAutoConfiguration.class, ObservationAutoConfiguration.class))
			.withPropertyValues("kv.server.mode=standalone", "kv.client.request-timeout=60s", "kv.lock.time-to-live=5m")
			.withConfiguration(
					AutoConfigurations.of(BraveAutoConfiguration.class, MicrometerTracingAutoConfiguration.class))
			.withPropertyValues("management.tracing.sampling.probability=1")
			.withBean(SpanHandler.class, () -> this);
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

	/** A client without spans, and is closed with the context. */
	static KvClient untracedClient(ConfigurableApplicationContext context) {
		KvClient client = KvClient.builder(context.getBean(KvStore.class)).build();
		context.addApplicationListener((ContextClosedEvent event) -> client.close());
		return client;
	}

}
