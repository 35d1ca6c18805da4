package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServer;
import dev.kvserver.spring.boot.server.internal.grpc.BuiltInInterceptors;
import dev.kvserver.spring.boot.server.internal.grpc.DevhGrpcServer;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdCallExecutor;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServiceConfigurer;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.grpc.ExposedServices;
import dev.kvserver.spring.boot.server.internal.grpc.ReloadingBundleInstaller;
import dev.kvserver.spring.boot.server.internal.grpc.ServletGrpcServer;
import dev.kvserver.spring.boot.server.internal.grpc.SpringGrpcServer;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ProxyType;
import org.springframework.context.annotation.Proxyable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.service.DefaultGrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceConfigurer;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that serves etcd's services on the
 * application's gRPC server if {@code kv.server.grpc.expose-on-application-server} is
 * enabled. That server comes from either Spring Boot's gRPC starter or the
 * {@code net.devh} starter, and has its own health and reflection services. This class is
 * applied before Spring Boot's gRPC server auto-configuration, which backs off unless
 * there is a service bean.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class,
		beforeName = { "org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration",
				"org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration",
				"org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration" })
@ConditionalOnKvProperty(name = EtcdServices.EXPOSE)
@ConditionalOnBean(KvServer.class)
@Import({ SpringGrpcServer.class, ServletGrpcServer.class, DevhGrpcServer.class })
public final class KvApplicationGrpcServerAutoConfiguration {

	/**
	 * Depends on the lazy interceptor chain, so that the interceptor properties are
	 * validated at startup.
	 */
	@Bean
	@DependsOn("kvInterceptorChain")
	@ConditionalOnMissingBean
	ExposedServices kvExposedServices(KvServer server, EtcdServices services, ServedAddresses addresses,
			ProtectionCheck protection, ObjectProvider<ApplicationServer> servers, Environment environment) {
		return new ExposedServices(server, services, addresses, protection, servers, environment);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(GlobalServerInterceptor.class)
	static class SpringGrpcConfiguration {

		@Bean
		@ConditionalOnMissingBean(GrpcServiceConfigurer.class)
		DefaultGrpcServiceConfigurer kvGrpcServiceConfigurer(ApplicationContext context) {
			return new EtcdServiceConfigurer(context);
		}

		/**
		 * Makes the login limit the first interceptor on Spring's gRPC server. On that
		 * server, the global interceptors run before the interceptor chain. They may
		 * check credentials, so the login limit has to run before them.
		 */
		@Bean(name = BuiltInInterceptors.LOGIN_LIMIT_BEAN, defaultCandidate = false)
		@GlobalServerInterceptor
		@Order(Ordered.HIGHEST_PRECEDENCE)
		@Proxyable(ProxyType.INTERFACES)
		@ConditionalOnMissingBean(name = BuiltInInterceptors.LOGIN_LIMIT_BEAN)
		@Nullable ServerInterceptor kvLoginLimitInterceptor(@Nullable KvLoginLimit logins) {
			return (logins != null) ? BuiltInInterceptors.beginningOf(logins) : null;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(GrpcServerProperties.class)
	static class ReloadingBundleConfiguration {

		@Bean
		@ConditionalOnMissingBean
		static ReloadingBundleInstaller kvReloadingBundleInstaller(BeanFactory beans) {
			return new ReloadingBundleInstaller(beans);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(GrpcServerExecutorProvider.class)
	static class CallExecutorConfiguration {

		@Bean
		@ConditionalOnMissingBean
		<T extends ServerBuilder<T>> EtcdCallExecutor<T> kvCallExecutor(ApplicationContext context) {
			return new EtcdCallExecutor<>(context);
		}

	}

}
