package dev.kvserver.spring.boot.server.autoconfigure;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.kvserver.spring.boot.server.autoconfigure.grpcstarter.KvGrpcServerConsentAutoConfiguration;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.NettyGrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;
import org.springframework.grpc.server.service.GrpcService;

import static org.assertj.core.api.Assertions.assertThat;

/** Spring Boot's gRPC server only publishes beans if something asks for it. */
class GrpcServerConsentTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(
			KvGrpcServerConsentAutoConfiguration.class, SslAutoConfiguration.class, GrpcServerAutoConfiguration.class,
			GrpcServerServicesAutoConfiguration.class, GrpcServerHealthAutoConfiguration.class);

	private static final BindableService ORDERS = () -> ServerServiceDefinition.builder("app.Orders").build();

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(CONFIGURATIONS)
		.withBean(FreePort.class)
		.withBean("orders", BindableService.class, () -> ORDERS);

	@ParameterizedTest
	@ValueSource(strings = { "spring.grpc.client.enabled=true", "kv.server.mode=external",
			"kv.server.grpc.services=orders", "kv.server.grpc.expose-on-application-server=false" })
	void startFailsBeforeThePortOpens(String unrelated) {
		List<ApplicationEvent> events = new ArrayList<>();
		this.contextRunner.withPropertyValues(unrelated)
			.withInitializer((context) -> context.addApplicationListener(events::add))
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("the beans [orders]", "'spring.grpc.server.enabled=true'",
						"'spring.grpc.server.enabled=false'"));
		assertThat(events).noneMatch(GrpcServerStartedEvent.class::isInstance);
	}

	@Test
	void servletContainerNeedsTheSameConsent() {
		new WebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues("server.http2.enabled=true")
			.withBean("orders", BindableService.class, () -> ORDERS)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("the beans [orders]"));
	}

	@Test
	void namesOfSpringBootsBeansDoNotMatter() {
		BeanFactoryPostProcessor rename = (beans) -> {
			BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beans;
			for (String name : List.of("nettyGrpcServerFactory", "grpcServerHealthService")) {
				BeanDefinition definition = registry.getBeanDefinition(name);
				registry.removeBeanDefinition(name);
				registry.registerBeanDefinition(name + "Renamed", definition);
			}
		};
		this.contextRunner.withBean(BeanFactoryPostProcessor.class, () -> rename)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("the beans [orders]"));
	}

	@Test
	void serverFactoryOfTheApplicationNeedsNoConsent() {
		this.contextRunner.withUserConfiguration(OwnFactory.class)
			.run((context) -> assertThat(context).hasNotFailed().hasSingleBean(GrpcServerFactory.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.grpc.server.enabled=true", "spring.grpc.server.shutdown.gracePeriod=1s",
			"kv.server.grpc.expose-on-application-server=true" })
	void propertyAsksForTheServer(String property) {
		this.contextRunner.withPropertyValues(property).run(GrpcServerConsentTests::assertListens);
	}

	@Test
	void environmentVariableAsksForTheServer() {
		this.contextRunner
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addLast(new SystemEnvironmentPropertySource("test-systemEnvironment",
						Map.of("SPRING_GRPC_SERVER_PORT", "0"))))
			.run(GrpcServerConsentTests::assertListens);
	}

	@Test
	void annotationAsksForTheServer() {
		this.contextRunner.withBean(Invoices.class).run(GrpcServerConsentTests::assertListens);
	}

	@Test
	void serverCanBeTurnedOff() {
		this.contextRunner.withPropertyValues("spring.grpc.server.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(GrpcServerLifecycle.class));
	}

	/** As after processing ahead of time, the conditions have not seen the property. */
	@ParameterizedTest
	@ValueSource(strings = { "spring.grpc.server.enabled", "spring.grpc.server.factory.enabled" })
	void propertyThatIsSetTooLateDoesNotCountAsConsent(String property) {
		BeanFactoryPostProcessor late = (beans) -> {
			TestPropertyValues.of(property + "=false").applyTo(beans.getBean(ConfigurableEnvironment.class));
			SpringProperties.setFlag(AotDetector.AOT_ENABLED);
		};
		try {
			this.contextRunner.withBean(BeanFactoryPostProcessor.class, () -> late)
				.run((context) -> assertThat(context).getFailure()
					.hasMessageContainingAll(property, "during its build"));
		}
		finally {
			SpringProperties.setProperty(AotDetector.AOT_ENABLED, null);
		}
	}

	private static void assertListens(ApplicationContext context) {
		assertThat(context.getBean(GrpcServerLifecycle.class).getPort()).isPositive();
	}

	@GrpcService
	static class Invoices implements BindableService {

		@Override
		public ServerServiceDefinition bindService() {
			return ServerServiceDefinition.builder("app.Invoices").build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnFactory {

		/** Has the name and the type of Spring Boot's bean. */
		@Bean
		NettyGrpcServerFactory nettyGrpcServerFactory() {
			return new NettyGrpcServerFactory("127.0.0.1:0", List.of(), null, null, null);
		}

	}

	/** Chooses the address without a property, which would ask for the server. */
	static class FreePort implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String name) {
			if (bean instanceof GrpcServerProperties properties) {
				properties.setAddress(InetAddress.getLoopbackAddress());
				properties.setPort(0);
			}
			return bean;
		}

	}

}
