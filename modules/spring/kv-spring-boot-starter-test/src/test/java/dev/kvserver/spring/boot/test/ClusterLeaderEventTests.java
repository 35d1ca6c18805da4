package dev.kvserver.spring.boot.test;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("integration")
class ClusterLeaderEventTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class))
		.withBean(Listener.class);

	@Test
	void applicationIsNotifiedWhenAnotherMemberBecomesTheLeader() {
		try (KvTestCluster cluster = KvTestCluster.start(3)) {
			int first = cluster.leader();
			long firstId = cluster.server(first).status().memberId();
			int observer = (first + 1) % 3;
			this.runner.withBean(KvServer.class, () -> cluster.server(observer)).run((context) -> {
				Listener listener = context.getBean(Listener.class);
				assertThat(listener.next()).isEqualTo(KvClusterLeaderEvent.of(firstId, "member" + first, false));
				cluster.stop(first);
				int second = cluster.leader();
				KvClusterLeaderEvent event = listener.next();
				while (event.leaderId() == 0) {
					event = listener.next();
				}
				assertThat(event).isEqualTo(KvClusterLeaderEvent.of(cluster.server(second).status().memberId(),
						"member" + second, second == observer));
			});
		}
	}

	@Test
	void singleServerLeadsFromTheStart() {
		this.runner.run((context) -> {
			KvClusterLeaderEvent event = context.getBean(Listener.class).next();
			assertThat(event.local()).isTrue();
			assertThat(event.leaderId()).isEqualTo(context.getBean(KvServer.class).status().memberId());
		});
	}

	static class Listener {

		private final BlockingQueue<KvClusterLeaderEvent> events = new LinkedBlockingQueue<>();

		@EventListener
		void changed(KvClusterLeaderEvent event) {
			this.events.add(event);
		}

		KvClusterLeaderEvent next() throws InterruptedException {
			return requireNonNull(this.events.poll(60, TimeUnit.SECONDS));
		}

	}

}
