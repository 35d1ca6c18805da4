package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.AuthOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;

import static dev.kvserver.testing.Waiting.await;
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
				CompletableFuture<KvOwnership> granted = new CompletableFuture<>();
				try (KvElection candidate = KvElection.join(client, "", "election" + i, "candidate",
						Duration.ofSeconds(10), Duration.ofSeconds(20), granted::complete)) {
					KvOwnership leadership = granted.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
					for (int member = 0; member < 3; member++) {
						client.get("key");
					}
					assertThat(leadership.isHeld()).as("election %d of %s", i, candidate).isTrue();
				}
			}
		}
	}

	@Test
	void membersDivideTheMemoryAndStillTakeTheLargestRequests() {
		try (KvTestCluster cluster = KvTestCluster.start(3, AuthOptions.DEFAULTS, 159 << 20, false);
				GrpcKvStore store = GrpcKvStore.builder(cluster.endpoints()).build()) {
			assertThat(ServerInternals.of(cluster.server(0)).memory().total()).isEqualTo(53 << 20);
			ByteString value = ByteString.copyFrom(new byte[1_570_000]);
			PutRequest put = PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("key"))
				.setValue(value)
				.setPrevKv(true)
				.build();
			for (int i = 0; i < 6; i++) {
				// A busy machine can change the leader.
				await("a previous value").ignoreExceptions()
					.until(() -> store.put(put).join().getPrevKv().getValue().equals(value));
			}
			for (int member = 0; member < 3; member++) {
				KvStore own = cluster.server(member).store();
				await("the value").ignoreExceptions().until(() -> value.equals(own.get("key", TIMEOUT)));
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
