package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.GrpcKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvElection;
import dev.kvserver.client.KvHold;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@Tag("integration")
class KvTestClusterTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@Test
	void anotherMemberLeadsWhenTheLeaderStops() {
		try (KvTestCluster cluster = KvTestCluster.start(3)) {
			int first = cluster.leader();
			ByteString value = ByteString.copyFromUtf8("value");
			cluster.server(first).store().put("key", value, TIMEOUT);
			assertThat(cluster.server(first).status().lags()).hasSizeGreaterThan(1);
			cluster.stop(first);
			assertThatIllegalStateException().isThrownBy(() -> cluster.server(first));
			int second = cluster.leader();
			assertThat(second).isNotEqualTo(first);
			assertThat(cluster.server(second).store().get("key", TIMEOUT)).isEqualTo(value);
			cluster.restart(first);
			assertThat(cluster.server(first).store().get("key", TIMEOUT)).isEqualTo(value);
			assertThat(cluster.endpoints()).hasSize(3).contains("http://localhost:" + cluster.server(first).port());
		}
	}

	/**
	 * Each request goes to another member, which may not know yet that the key of the
	 * leader exists.
	 */
	@Test
	void leaderOfAnElectionStaysWhileOtherMembersAreBehind() throws Exception {
		try (KvTestCluster cluster = KvTestCluster.start(3);
				GrpcKvStore store = GrpcKvStore.builder(cluster.endpoints()).build();
				KvClient client = KvClient.builder(store).build()) {
			for (int i = 0; i < 30; i++) {
				CompletableFuture<KvHold> granted = new CompletableFuture<>();
				try (KvElection candidate = KvElection.join(client, "election" + i, "candidate", granted::complete)) {
					KvHold leadership = granted.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
					for (int member = 0; member < 3; member++) {
						client.get("key");
					}
					assertThat(leadership.isHeld()).as("election %d of %s", i, candidate).isTrue();
				}
			}
		}
	}

	@Test
	void fiveMembersContinueWithoutTwoOfThem() {
		try (KvTestCluster cluster = KvTestCluster.start(5)) {
			int first = cluster.leader();
			cluster.isolate(first);
			int second = cluster.leader();
			assertThat(second).isNotEqualTo(first);
			cluster.stop(second);
			int third = cluster.leader();
			ByteString value = ByteString.copyFromUtf8("value");
			cluster.server(third).store().put("key", value, TIMEOUT);
			cluster.heal();
			cluster.restart(second);
			cluster.leader();
			for (int i = 0; i < 5; i++) {
				assertThat(cluster.server(i).store().get("key", TIMEOUT)).isEqualTo(value);
			}
		}
	}

	@Test
	void severalMembersReplaceTheConfiguredServer() {
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			TestPropertyValues.of("kv.test.members=3", "kv.test.replace=NONE").applyTo(context);
			assertThatIllegalArgumentException().isThrownBy(() -> new TestKvProperties().initialize(context))
				.withMessageContaining("members is 3");
		}
	}

}
