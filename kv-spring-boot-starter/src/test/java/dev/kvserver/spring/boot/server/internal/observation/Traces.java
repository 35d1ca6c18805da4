package dev.kvserver.spring.boot.server.internal.observation;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientObservationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerObservationAutoConfiguration;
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

	/** An application without a tracer. */
	static final ApplicationContextRunner UNTRACED = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvCoordinationAutoConfiguration.class,

				KvServerObservationAutoConfiguration.class, KvClientObservationAutoConfiguration.class,
				ObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone", "kv.client.request-timeout=60s", "kv.lock.time-to-live=5m");

	/** An application whose client uses the embedded server. */
	ApplicationContextRunner embedded() {
		return UNTRACED
			.withConfiguration(
					AutoConfigurations.of(BraveAutoConfiguration.class, MicrometerTracingAutoConfiguration.class))
			.withPropertyValues("management.tracing.sampling.probability=1", "kv.server.store.continue-revisions=false")
			.withBean(SpanHandler.class, () -> this);
	}

	/** An application with a client port. */
	ApplicationContextRunner server() {
		return embedded().withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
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

	/** A client without spans, and is closed with the context. */
	static KvClient untracedClient(ConfigurableApplicationContext context) {
		KvClient client = KvClient.builder(context.getBean(KvStore.class)).build();
		context.addApplicationListener((ContextClosedEvent event) -> client.close());
		return client;
	}

}
