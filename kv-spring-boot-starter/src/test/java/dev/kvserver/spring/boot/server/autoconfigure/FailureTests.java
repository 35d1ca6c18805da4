package dev.kvserver.spring.boot.server.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The state of an application if a thread of its server fails. */
class FailureTests {

	private final FailingClock clock = new FailingClock();

	private final States states = new States();

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
				KvServerEndpointAutoConfiguration.class, KvServerHealthContributorAutoConfiguration.class))
		.withBean(Clock.class, () -> this.clock)
		.withBean(States.class, () -> this.states);

	@TempDir
	private Path directory;

	@Test
	void applicationIsBrokenIfTheServerStaysDown() {
		this.contextRunner.withPropertyValues("kv.server.on-failure=stay").run((context) -> {
			this.clock.fail(context.getBean(KvServer.class));
			await().until(() -> this.states.seen.equals(List.of(LivenessState.BROKEN)));
			HealthIndicator indicator = context.getBean("kvHealthContributor", HealthIndicator.class);
			Health health = requireNonNull(indicator.health());
			assertThat(health.getStatus()).isEqualTo(Status.DOWN);
			assertThat(health.getDetails()).containsOnlyKeys("reason");
		});
		assertThat(this.states.seen).hasSize(1);
	}

	@Test
	@Tag("integration")
	void applicationIsCorrectAgainWhenTheServerHasRecovered() {
		this.contextRunner
			.withPropertyValues("kv.server.store.data-dir=" + this.directory,
					"kv.server.lifecycle.recovery-timeout=1ms")
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				this.clock.fail(server);
				await().until(() -> this.states.seen.equals(List.of(LivenessState.BROKEN)));
				this.clock.recover();
				await().until(() -> this.states.seen.equals(List.of(LivenessState.BROKEN, LivenessState.CORRECT)));
				context.getBean(KvStore.class).put("a", ByteString.EMPTY, Duration.ofSeconds(30));
			});
	}

	/** Records the liveness states of the application. */
	private static final class States implements ApplicationListener<AvailabilityChangeEvent<LivenessState>> {

		private final List<LivenessState> seen = new CopyOnWriteArrayList<>();

		@Override
		public void onApplicationEvent(AvailabilityChangeEvent<LivenessState> event) {
			this.seen.add(event.getState());
		}

	}

}
