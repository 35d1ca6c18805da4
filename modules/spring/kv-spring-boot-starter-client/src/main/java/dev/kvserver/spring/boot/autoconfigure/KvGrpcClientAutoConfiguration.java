package dev.kvserver.spring.boot.autoconfigure;

import java.time.Duration;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientDefaultServiceConfigCustomizer;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.internal.discovery.ServiceChannels;
import dev.kvserver.spring.boot.properties.KvDiscoveryProperties;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that lets Spring Boot's gRPC clients
 * call services by name.
 */
@AutoConfiguration(after = KvServiceAutoConfiguration.class, before = GrpcClientAutoConfiguration.class)
@ConditionalOnClass(GrpcClientDefaultServiceConfigCustomizer.class)
@ConditionalOnBean(KvServices.class)
@EnableConfigurationProperties({ KvDiscoveryProperties.class, GrpcClientProperties.class })
public final class KvGrpcClientAutoConfiguration {

	private static final Duration OUTLIER_INTERVAL = Duration.ofSeconds(10);

	@Bean
	@ConditionalOnMissingBean
	ServiceChannels<?> kvServiceChannels(KvServices services, KvDiscoveryProperties properties,
			GrpcClientProperties channels, Environment environment) {
		return new ServiceChannels<>(services, channels, environment, properties.getMaxAttempts(), OUTLIER_INTERVAL);
	}

}
