package dev.kvserver.statefulset;

import dev.kvserver.client.concurrency.KvCounters;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * The pages and the job of {@link WebApplication}, with all that the starters configure
 * by themselves.
 */
@EnableAutoConfiguration
@EnableScheduling
@Import(LeaderJob.class)
final class DeploymentApplication {

	public static void main(String[] arguments) {
		SpringApplication.run(DeploymentApplication.class, arguments);
	}

	@Bean
	WebApplication.Pages pages(KvCounters counters) {
		return new WebApplication.Pages(counters);
	}

}
