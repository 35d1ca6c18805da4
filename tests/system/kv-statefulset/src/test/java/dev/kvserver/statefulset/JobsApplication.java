package dev.kvserver.statefulset;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;

/**
 * A client whose jobs print their turns. It runs on this build and on the previous one.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class })
class JobsApplication {

	private static final Logger logger = LoggerFactory.getLogger(JobsApplication.class);

	static void main(String[] arguments) {
		KvLeadership leadership = new SpringApplicationBuilder(JobsApplication.class).web(WebApplicationType.NONE)
			.run(arguments)
			.getBean(KvLeadership.class);
		await().until(() -> leadership.candidates("shop").contains(leadership.identity()));
		logger.info("> ready");
	}

	@Bean
	Jobs jobs(KvClient client) {
		return new Jobs(client);
	}

	@Bean
	@Scope(proxyMode = ScopedProxyMode.TARGET_CLASS)
	Scoped scoped() {
		return new Scoped();
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty(name = "scheduling", matchIfMissing = true)
	@EnableScheduling
	static class Scheduling {

	}

	static class Jobs {

		private final KvClient client;

		Jobs(KvClient client) {
			this.client = client;
		}

		@KvLeaderOnly
		@Scheduled(cron = "*/6 * * * * *")
		void invoices() {
			String record = requireNonNull(this.client.get("leaders/%jobs/shop/jobs.invoices")).text();
			logger.info("> turn of invoices " + record.replaceFirst(".* turn=(\\S+) .*", "$1"));
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d")
		void report() {
			logger.info("> turn of report");
		}

	}

	static class Scoped {

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d")
		void export() {
			logger.info("> turn of export");
		}

	}

}
