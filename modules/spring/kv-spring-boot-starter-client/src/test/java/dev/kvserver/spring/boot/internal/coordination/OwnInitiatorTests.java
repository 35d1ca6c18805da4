package dev.kvserver.spring.boot.internal.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.sharing.DeclaredBeans;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;

import static org.assertj.core.api.Assertions.assertThat;

/** Applications that elect some of their leaders themselves. */
class OwnInitiatorTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvIntegrationAutoConfiguration.class));

	@Test
	void onlyRolesWithoutAnInitiatorGetAnElection() {
		this.runner.withPropertyValues("kv.server.mode=standalone")
			.withUserConfiguration(Elections.class)
			.run((context) -> assertThat(context.getBean(KvLeadership.class).roles()).containsExactly("free"));
	}

	@Test
	void roleWithoutACandidateHasNoEventsOfSpringIntegration() {
		this.runner.withPropertyValues("kv.server.mode=standalone").withBean(Events.class).run((context) -> {
			context.getBean(KvLeadership.class).leadership("jobs");
			assertThat(context.getBean(Events.class).received.poll(30, TimeUnit.SECONDS))
				.isInstanceOf(KvLeadershipGrantedEvent.class);
		});
	}

	@Test
	void candidateWithAnInitiatorNeedsNoSharedStore() {
		ApplicationContextRunner candidate = this.runner.withBean(Candidate.class,
				() -> new DefaultCandidate("id", "files"));
		candidate.run((context) -> assertThat(needsSharedStore(context)).isTrue());
		candidate.withBean(OtherInitiator.class).run((context) -> assertThat(needsSharedStore(context)).isFalse());
	}

	private static boolean needsSharedStore(ConfigurableApplicationContext context) {
		return context.getBean("kvCandidateFeature", SharedFeature.class)
			.declared()
			.test(new DeclaredBeans(context.getBeanFactory()));
	}

	@Configuration(proxyBeanMethods = false)
	static class Elections {

		@Bean
		Candidate lookedUp() {
			return new DefaultCandidate("id", "looked-up");
		}

		@Bean
		@Lazy
		LockRegistryLeaderInitiator lazyInitiator(BeanFactory beans) {
			return new LockRegistryLeaderInitiator(new DefaultLockRegistry(),
					beans.getBean("lookedUp", Candidate.class));
		}

		@Bean
		Candidate other() {
			return new DefaultCandidate("id", "other");
		}

		@Bean
		OtherInitiator otherInitiator(Candidate other) {
			return new OtherInitiator(other);
		}

		@Bean
		Candidate hidden() {
			return new DefaultCandidate("id", "hidden");
		}

		@Bean
		Service service(Candidate hidden) {
			return new Service(List.of(new OtherInitiator(hidden)));
		}

		@Bean
		Candidate selfElecting() {
			return new SelfElecting();
		}

		@Bean
		DefaultCandidate free() {
			return new DefaultCandidate("id", "free");
		}

		@Bean
		Status status(DefaultCandidate free) {
			return new Status(free);
		}

	}

	record OtherInitiator(Candidate candidate) {
	}

	record Service(List<OtherInitiator> initiators) {
	}

	record Status(DefaultCandidate candidate) {
	}

	static class SelfElecting extends DefaultCandidate {

		final List<LockRegistryLeaderInitiator> initiators = new ArrayList<>();

		SelfElecting() {
			super("id", "self");
		}

	}

	static class Events {

		private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

		@EventListener({ OnGrantedEvent.class, KvLeadershipGrantedEvent.class })
		void granted(Object event) {
			this.received.add(event);
		}

	}

}
