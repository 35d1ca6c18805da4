package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.spring.boot.connection.KvChannelCustomizer;
import dev.kvserver.spring.boot.internal.observation.ChannelTracing;
import dev.kvserver.spring.boot.internal.observation.ObservationTracer;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for observations of the requests,
 * locks and listeners of the client, if the application uses tracing.
 */
@AutoConfiguration(
		afterName = { "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
				"org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration" })
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnBean(value = ObservationRegistry.class, type = "io.micrometer.tracing.Tracer")
public final class KvClientObservationAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(KvTracer.class)
	ObservationTracer kvTracer(BeanFactory beans) {
		return new ObservationTracer(beans);
	}

	@Bean
	@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.grpc.ObservationGrpcClientInterceptor")
	@ConditionalOnBean(ObservationTracer.class)
	@ConditionalOnMissingBean(name = "kvClientObservation")
	KvChannelCustomizer kvClientObservation(ObservationTracer tracer) {
		return (channel) -> channel.customizer((builder) -> builder.intercept(new ChannelTracing(tracer)));
	}

}
