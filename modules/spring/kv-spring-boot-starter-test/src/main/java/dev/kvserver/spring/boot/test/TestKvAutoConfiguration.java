package dev.kvserver.spring.boot.test;

import java.util.List;

import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link TestKv}, which is only
 * enabled by {@link AutoConfigureTestKv @AutoConfigureTestKv}. Ordered first, so that its
 * clock, store and connection details are used.
 */
@AutoConfiguration(before = KvServerAutoConfiguration.class)
@ConditionalOnProperty(name = TestKvProperties.MEMBERS, havingValue = "1")
@Conditional(EmbeddedServerCondition.class)
public final class TestKvAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(Clock.class)
	@ConditionalOnProperty(name = "kv.test.clock", havingValue = "VIRTUAL")
	VirtualClock kvVirtualClock() {
		return new VirtualClock();
	}

	@Bean
	@ConditionalOnMissingBean
	TestKv testKv(KvServer server, Clock clock, Environment environment, BeanFactory beans) {
		return new TestKv(server, clock, TestKvProperties.namespace(environment), TestApplication.of(beans));
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvStore testKvStore(TestKv kv) {
		return kv.store();
	}

	@Bean
	@Order(Ordered.HIGHEST_PRECEDENCE)
	KvServerInterceptor testKvFaults(TestKv kv) {
		return kv.interceptor();
	}

	/** Without endpoints, clients use the embedded server. jetcd still logs in. */
	@Bean
	@Primary
	@ConditionalOnProperty(name = TestKvProperties.REPLACE, havingValue = "ANY", matchIfMissing = true)
	KvConnectionDetails testKvConnectionDetails(Environment environment) {
		KvClientProperties client = KvBindHandler.bindOrCreate(Binder.get(environment), "kv.client",
				KvClientProperties.class);
		return new TestConnectionDetails(List.of(),
				IsolationDefaults.declaresUsers(environment) ? client.getUsername() : null, client.getPassword());
	}

	/** Called first, so that the application can replace the executor. */
	@Bean
	@Order(Ordered.HIGHEST_PRECEDENCE)
	KvClientCustomizer testKvThreads(TestKv kv) {
		return kv::setThreads;
	}

	@Bean
	@Order(Ordered.LOWEST_PRECEDENCE)
	KvClientCustomizer testKvTime(TestKv kv) {
		return kv::setTime;
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass({ GrpcServerProperties.class, NettyServerBuilder.class })
	@ConditionalOnKvProperty(name = EtcdServices.EXPOSE)
	static class GrpcServerConfiguration {

		@Bean
		<T extends ServerBuilder<T>> GrpcServerConnections<T> testKvGrpcServerConnections(
				ObjectProvider<GrpcServerProperties> properties) {
			return new GrpcServerConnections<>(properties.getIfAvailable(GrpcServerProperties::new));
		}

	}

}
