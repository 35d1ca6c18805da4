package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.proto.v3electionpb.ProclaimRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.server.Tenant.assertFull;
import static dev.kvserver.server.Tenant.sized;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The quotas of prefixes, through each entrance of a single server. */
@SuppressWarnings("NullAway.Init")
class PrefixQuotaTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int QUOTA = 160_000;

	private KvServer server;

	private Tenant tenant;

	private void open() {
		open(StoreOptions.builder().prefixQuotaBytes(Map.of("t/*/", (long) QUOTA)));
	}

	private void open(StoreOptions.Builder store) {
		this.server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).store(store.build()).build());
		this.server.listen();
		this.tenant = new Tenant(this.server);
	}

	@AfterEach
	void close() {
		this.tenant.close();
		this.server.close();
	}

	@Test
	void eachMatchIsFilledToTheByteWithoutAnAlarm() {
		open();
		this.tenant.put("t/a/1", QUOTA - 1_000);
		assertFull(() -> this.tenant.put("t/a/2", 1_001))
			.hasMessage("FAILED_PRECONDITION: kvserver: the prefix is full: \"t/a/\" uses 159000 of its 160000 bytes");
		this.tenant.put("t/a/2", 1_000);
		assertFull(() -> this.tenant.put("t/a/2", 1_001));

		this.tenant.put("t/ab/1", QUOTA);
		this.tenant.put("t/a", 2 * QUOTA);
		assertThat(this.server.status().alarms()).isEmpty();
		assertThat(requireNonNull(ServerInternals.of(this.server).metric("kvserver_prefix_quota_refusals_total"))
			.samples()).singleElement().satisfies((sample) -> assertThat(sample.value()).isEqualTo(2));
	}

	@Test
	void applicationAndWritesThatGrowNothingAlwaysPass() {
		open();
		this.server.store().put(sized("t/a/1", 2 * QUOTA).build()).join();
		assertFull(() -> this.tenant.put("t/a/2", 300));

		this.tenant.put("t/a/1", 2 * QUOTA);
		this.tenant.put("t/a/1", 2 * QUOTA - 1);
		kv().put(PutRequest.newBuilder().setKey(Keys.of("t/a/1")).setIgnoreValue(true).setLease(lease()).build());
		this.tenant.delete("t/a/1");
		this.tenant.put("t/a/2", QUOTA);
	}

	@Test
	void transactionCountsItsLargerBranchAndEarnsNothingByDeleting() {
		open();
		TxnRequest nested = TxnRequest.newBuilder().addFailure(op("t/a/3", QUOTA / 2 + 1)).build();
		assertFull(() -> kv().txn(TxnRequest.newBuilder()
			.addSuccess(op("t/a/1", 300))
			.addFailure(op("t/a/2", QUOTA / 2))
			.addFailure(Requests.op(nested))
			.build()));
		kv().txn(TxnRequest.newBuilder()
			.addSuccess(op("t/a/1", QUOTA))
			.addSuccess(op("t/b/1", QUOTA))
			.addFailure(op("t/a/2", QUOTA))
			.build());

		assertFull(() -> kv().txn(TxnRequest.newBuilder()
			.addSuccess(op("t/c/1", QUOTA))
			.addSuccess(Requests.deleteOp(Keys.of("t/a/1")))
			.addSuccess(op("t/a/2", 300))
			.build())).hasMessageContaining("t/a/");
		this.tenant.put("t/c/2", QUOTA);
	}

	@Test
	void concurrentCallersStoreExactlyWhatFits() {
		open();
		assertThat(this.tenant.putAtOnce(256, (caller) -> "t/a/" + caller, QUOTA / 20)).isEqualTo(20);
	}

	@Test
	void concurrentCallersOfOneKeyAllPass() {
		open();
		assertThat(this.tenant.putAtOnce(64, (caller) -> "t/a/same", QUOTA)).isEqualTo(64);
	}

	@Test
	void failedWriteGivesItsRoomBack() {
		open();
		assertThat(Tenant.failure(() -> kv().put(sized("t/a/1", QUOTA).setLease(7).build())))
			.hasMessageContaining("lease not found");
		this.tenant.put("t/a/2", QUOTA);
	}

	@Test
	void locksAndElectionsWorkInAFullPrefixUntilItsReserveIsUsed() {
		open();
		this.tenant.put("t/a/data", QUOTA);
		LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(this.tenant.channel());
		ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(this.tenant.channel());
		LockRequest.Builder lock = LockRequest.newBuilder().setLease(lease());
		CampaignRequest.Builder campaign = CampaignRequest.newBuilder().setLease(lease());
		locks.lock(lock.setName(Keys.of("t/a/lock")).build());
		LeaderKey leader = elections.campaign(campaign.setName(Keys.of("t/a/leader")).build()).getLeader();
		assertFull(() -> elections.proclaim(
				ProclaimRequest.newBuilder().setLeader(leader).setValue(ByteString.copyFrom(new byte[5_000])).build()));
		assertFull(() -> kv().put(sized("t/a/large", 4_096 + 256 + 1).setLease(lease()).build()));

		kv().put(sized("t/a/agent-1", 4_096 + 256).setLease(lease()).build());
		kv().put(sized("t/a/agent-2", 300).setLease(lease()).build());
		kv().put(sized("t/a/agent-2", 4_096 + 256).setIgnoreLease(true).build());
		kv().put(sized("t/a/agent-3", 500).setLease(lease()).build());
		assertFull(() -> locks.lock(lock.setName(Keys.of("t/a/other")).build()));
		assertFull(() -> elections.campaign(campaign.setName(Keys.of("t/a/other")).build()));
	}

	@Test
	void gatewayNamesThePrefix() throws Exception {
		open();
		this.tenant.put("t/a/1", QUOTA);
		String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(Keys.of("t/a/2").toByteArray()) + "\"}";
		try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
			HttpResponse<String> response = http
				.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + "/v3/kv/put"))
					.POST(HttpRequest.BodyPublishers.ofString(body))
					.build(), HttpResponse.BodyHandlers.ofString());
			assertThat(response.statusCode()).isEqualTo(400);
			assertThat(response.body()).contains("the prefix is full", "t/a/");
		}
	}

	@ParameterizedTest
	@CsvSource({ "200KB, 204800", "'1 Mi ', 1048576", "500, 500", "500B, 500" })
	void keyOverridesTheQuotaOfOnePrefixUntilItIsDeleted(String size, int bytes) {
		open();
		this.server.store().put("quotas/t/a/", Keys.of(size), TIMEOUT);
		assertFull(() -> this.tenant.put("t/a/1", bytes + 1));
		this.tenant.put("t/a/1", bytes);
		this.tenant.put("t/b/1", QUOTA);
		assertFull(() -> this.tenant.put("t/b/2", 300));

		this.tenant.delete("t/a/1");
		this.tenant.delete("quotas/t/a/");
		this.tenant.put("t/a/1", QUOTA);
		assertFull(() -> this.tenant.put("t/a/2", 300));
	}

	@Test
	void overridesHaveNoBounds() {
		open();
		this.server.store().put("quotas/t/a/", Keys.of("0"), TIMEOUT);
		this.server.store().put("quotas/t/b/", Keys.of("999999999999999999TB"), TIMEOUT);
		assertFull(() -> this.tenant.put("t/a/1", 300));
		kv().put(sized("t/b/1", 300).setLease(lease()).build());
		this.tenant.put("t/b/2", 2 * QUOTA);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "a lot", "-1", "1.5MB" })
	void overrideThatIsNoSizeIsIgnoredWithAWarning(String size) {
		open();
		try (Logged log = new Logged("dev.kvserver.server.internal.service.quota.PrefixQuotas")) {
			this.server.store().put("quotas/t/a/", Keys.of(size), TIMEOUT);
			this.tenant.put("t/a/1", QUOTA);
			assertThat(String.join("\n", log.lines())).contains("\"quotas/t/a/\" is ignored");
			assertFull(() -> this.tenant.put("t/a/2", 300));
		}
	}

	@Test
	@Tag("integration")
	void useAndOverrideSurviveARestart(@TempDir Path directory) {
		StoreOptions.Builder store = StoreOptions.builder()
			.dataDirectory(directory)
			.prefixQuotaBytes(Map.of("t/*/", 1_000L));
		open(store);
		this.server.store().put("quotas/t/a/", Keys.of("3000"), TIMEOUT);
		this.tenant.put("t/a/1", 2_000);
		close();
		open(store);
		assertFull(() -> this.tenant.put("t/a/2", 1_001));
		this.tenant.put("t/a/2", 1_000);
	}

	@Test
	void nestedPrefixesAllApplyAndFewerStarsWin() {
		open(StoreOptions.builder()
			.prefixQuotaBytes(Map.of("t/", 9_000L, "t/*/", 2_000L, "t/big/", 6_000L, "t/*/logs-*/", 1_000L)));
		assertFull(() -> this.tenant.put("t/big/logs-1/a", 1_001)).hasMessageContaining("\"t/big/logs-1/\"");
		this.tenant.put("t/big/1", 6_000);
		assertFull(() -> this.tenant.put("t/a/1", 2_001)).hasMessageContaining("\"t/a/\"");
		this.tenant.put("t/a/1", 2_000);
		assertFull(() -> this.tenant.put("t/b/1", 1_001)).hasMessageContaining("\"t/\"");
	}

	@Test
	void longPrefixIsShortenedInTheError() {
		open();
		assertThat(Tenant.failure(() -> this.tenant.put("t/" + "\n".repeat(100_000) + "/1", 2 * QUOTA)).getMessage())
			.contains("the prefix is full")
			.doesNotContain("\n")
			.hasSizeLessThan(2_000);
	}

	@ParameterizedTest
	@CsvSource({ "'', 1000, a slash after each star", "t/*, 1000, a slash after each star",
			"t/**/, 1000, a slash after each star", "t/, 10, without a unit", "t/, -1, more than 256" })
	void mistakeInTheOptionsIsRefused(String pattern, long bytes, String advice) {
		open();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> StoreOptions.builder().prefixQuotaBytes(Map.of(pattern, bytes)).build())
			.withMessageContaining(advice);
	}

	private KVGrpc.KVBlockingStub kv() {
		return KVGrpc.newBlockingStub(this.tenant.channel());
	}

	private long lease() {
		return this.server.store().leaseGrant(Requests.leaseGrant(Duration.ofHours(1))).join().getID();
	}

	private static RequestOp op(String key, int bytes) {
		return RequestOp.newBuilder().setRequestPut(sized(key, bytes)).build();
	}

}
