package dev.kvserver.spring.boot.internal.leader;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Methods for the leader in child contexts. */
class ChildContextTests {

	private static ApplicationContextRunner child(ApplicationContext parent) {
		return new ApplicationContextRunner().withParent(parent)
			.withConfiguration(AutoConfigurations.of(KvCoordinationAutoConfiguration.class))
			.withBean(Job.class)
			.withPropertyValues("spring.application.name=web");
	}

	private static void awaitLeadership(KvLeadership leadership, ApplicationContext context) {
		await().until(() -> leadership.leadership("web") != null);
		assertThat(context.getBean(Job.class).run()).isEqualTo("done");
	}

	@Test
	void instanceIsACandidateWhileAChildContextUsesTheRole() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvCoordinationAutoConfiguration.class))
			.withPropertyValues("kv.server.mode=standalone")
			.run((parent) -> {
				KvLeadership leadership = parent.getBean(KvLeadership.class);
				child(parent).run((first) -> {
					assertThat(leadership.roles()).containsExactly("web");
					child(parent).run((second) -> awaitLeadership(leadership, second));
					assertThat(leadership.roles()).containsExactly("web");
					awaitLeadership(leadership, first);
				});
				assertThat(leadership.roles()).isEmpty();
			});
	}

	static class Job {

		@KvLeaderOnly
		@Nullable String run() {
			return "done";
		}

	}

}
