package dev.kvserver.spring.boot.server.internal.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;

/** The scheduler that comes with Spring Boot's gRPC server starter. */
class GrpcHealthSchedulerTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withUserConfiguration(Application.class)
		.withPropertyValues("kv.server.listen.enabled=false", "spring.grpc.server.factory.enabled=false");

	@Test
	void applicationWithoutGrpcServicesKeepsItsOnlyExecutor() {
		this.contextRunner.run((context) -> assertThat(context).hasSingleBean(AsyncTaskExecutor.class)
			.doesNotHaveBean(TaskScheduler.class));
	}

	@Test
	void healthOfGrpcServicesIsUpdated() {
		this.contextRunner
			.withBean(BindableService.class, () -> () -> ServerServiceDefinition.builder("app.Orders").build())
			.run((context) -> assertThat(context).hasBean("grpcServerHealthScheduler"));
	}

	@Test
	void applicationWithAnotherGrpcServerKeepsItsOnlyExecutor() {
		this.contextRunner.withPropertyValues("spring.grpc.server.enabled=false")
			.withBean(BindableService.class, () -> () -> ServerServiceDefinition.builder("app.Orders").build())
			.run((context) -> assertThat(context).doesNotHaveBean(TaskScheduler.class));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
