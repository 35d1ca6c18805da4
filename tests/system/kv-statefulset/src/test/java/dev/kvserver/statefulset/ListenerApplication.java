package dev.kvserver.statefulset;

import java.util.concurrent.TimeUnit;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;

/**
 * An application whose leader prints each change. It runs on this build and on the
 * previous one.
 */
@EnableAutoConfiguration
final class ListenerApplication {

	private static final Logger logger = LoggerFactory.getLogger(ListenerApplication.class);

	static void main(String[] arguments) {
		KvLeadership leadership = new SpringApplicationBuilder(ListenerApplication.class).web(WebApplicationType.NONE)
			.run(arguments)
			.getBean(KvLeadership.class);
		await().atMost(10, TimeUnit.MINUTES).until(() -> leadership.candidates("shop").contains(leadership.identity()));
		logger.info("> ready");
	}

	@Bean
	Orders orders() {
		return new Orders();
	}

	static class Orders {

		@EventListener
		void granted(KvLeadershipGrantedEvent event) {
			logger.info("> leader " + event.leadership().token());
		}

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		void changed(KvEvent event) {
			logger.info("> " + event.type() + " " + event.keyText());
		}

		@EventListener(KvDeletionsMissedEvent.class)
		void missed() {
			logger.info("> gap");
		}

	}

}
