package com.example.recipes;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Delayed work in two instances, of which the first one stops. */
class ReservationsTests {

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	@Test
	void leaderReleasesWhatIsDueAndItsSuccessorWhatHasFailed() {
		ConfigurableApplicationContext first = start("first");
		try (first; ConfigurableApplicationContext second = start("second")) {
			Shop leader = first.getBean(Shop.class);
			Shop follower = second.getBean(Shop.class);
			leader.failing = "stuck";
			Reservations reservations = second.getBean(Reservations.class);
			reservations.releaseAfter("later", Duration.ofMinutes(10));
			reservations.releaseAfter("stuck", Duration.ZERO);
			reservations.releaseAfter("tea", Duration.ofMillis(100));
			await("the release").until(() -> !leader.released.isEmpty());
			assertThat(follower.released).isEmpty();

			first.close();
			KvClient client = second.getBean(KvClient.class);
			await("the retry").until(() -> client.getAll("reservation-deadlines/").size() == 1);
			assertThat(leader.released).containsExactly("tea");
			assertThat(follower.released).containsExactly("stuck");
			assertThat(client.getAll("reservation-deadlines/")).extracting(KvEntry::text).containsExactly("later");
		}
	}

	private ConfigurableApplicationContext start(String name) {
		ConfigurableApplicationContext instance = Instances.start(this.server, Shop.class, "reservations",
				"spring.main.web-application-type=none", "kv.leader.identity=" + name);
		await("the candidate").until(() -> instance.getBean(KvLeadership.class).candidates("recipe").contains(name));
		return instance;
	}

	@Import(Reservations.class)
	static class Shop implements Reservations.Stock {

		private final List<String> released = new CopyOnWriteArrayList<>();

		private volatile String failing = "";

		@Override
		public void releaseUnlessPaid(String id) {
			if (id.equals(this.failing)) {
				throw new IllegalStateException("The database is down");
			}
			this.released.add(id);
		}

	}

}
