package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.grpc.BuiltInInterceptors;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.observation.KvObservationInterceptor;
import dev.kvserver.spring.boot.server.observation.KvServerObservationConvention;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationContext;
import io.micrometer.observation.ObservationPredicate;
import io.micrometer.observation.ObservationRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for observing calls to etcd's
 * services.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class,
		afterName = { "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
				"org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration" })
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnBean({ KvServer.class, ObservationRegistry.class })
public final class KvServerObservationAutoConfiguration {

	@Bean(name = BuiltInInterceptors.OBSERVATION_BEAN, defaultCandidate = false)
	@Conditional(ObservedCallsCondition.class)
	@ConditionalOnMissingBean(name = BuiltInInterceptors.OBSERVATION_BEAN)
	KvObservationInterceptor kvObservationInterceptor(ObjectProvider<ObservationRegistry> registry,
			ObjectProvider<KvServerObservationConvention> convention) {
		return new KvObservationInterceptor(registry, convention);
	}

	/**
	 * Keeps Spring's gRPC server from observing calls to etcd's services, since the KV
	 * server observes them in the same way as on the client port.
	 */
	@Bean
	@ConditionalOnKvProperty(name = EtcdServices.EXPOSE)
	@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.grpc.GrpcServerObservationContext")
	@ConditionalOnMissingBean(name = BuiltInInterceptors.OBSERVATION_PREDICATE_BEAN)
	ObservationPredicate kvGrpcObservationPredicate() {
		return (name, context) -> !(context instanceof GrpcServerObservationContext call
				&& EtcdServices.includes(call.getServiceName()));
	}

}
