package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.internal.ratelimit.KvProxyManager;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Rate limits of several clients, with servers in processes of their own. */
@Timeout(600)
class RateLimitTests {

	private static final int LIMIT = 240;

	private static final BucketConfiguration DAILY = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(LIMIT).refillIntervally(LIMIT, Duration.ofDays(1)))
		.build();

	private static final long QUOTA_BYTES = 32L << 20;

	/** Slow enough that the writes of a wait hardly add to the history. */
	private static final Duration POLL = Duration.ofMillis(100);

	private final AtomicInteger admitted = new AtomicInteger();

	private final AtomicInteger unknown = new AtomicInteger();

	private final List<KvClient> clients = new ArrayList<>();

	@AfterEach
	void close() {
		this.clients.forEach(KvClient::close);
	}

	@Test
	@Tag("faults")
	void threeInstancesKeepTheLimitWhileTheLeaderIsKilled() {
		try (ProcessCluster<MemberProcess> cluster = ProcessCluster.ofMembers(3)) {
			cluster.startAll();
			List<String> endpoints = cluster.endpoints();
			MemberProcess leader = cluster.member(cluster.leader());
			inThreeInstances(endpoints, Duration.ofSeconds(5), (bucket) -> drain(bucket, leader::kill));
			assertThat(this.admitted).hasValueBetween(Math.max(LIMIT / 3, LIMIT - this.unknown.get()), LIMIT);
		}
	}

	private void drain(Bucket bucket, Runnable fault) {
		await("an empty bucket").until(() -> {
			try {
				while (bucket.tryConsume(1)) {
					if (this.admitted.incrementAndGet() == LIMIT / 3) {
						fault.run();
					}
				}
				return true;
			}
			catch (KvException ex) {
				this.unknown.addAndGet(ex.isOutcomeUnknown() ? 1 : 0);
				return false;
			}
		});
	}

	@Test
	@Tag("more-clients")
	void contentionRejectsNobodyWhileTokensRemain() {
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference())) {
			List<String> endpoints = List.of("127.0.0.1:" + etcd.port());
			inThreeInstances(endpoints, Duration.ofMinutes(1), (bucket) -> {
				for (int i = 0; i < LIMIT / 12; i++) {
					assertThat(bucket.tryConsume(1)).isTrue();
				}
			});
			assertThat(buckets(this.clients.get(0)).getProxy("shared", () -> DAILY).tryConsume(1)).isFalse();
		}
	}

	@Test
	@Tag("more-clients")
	void bucketsLeaveTheEndOfTheQuotaUntilACompaction() {
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference(), "--quota-backend-bytes=" + QUOTA_BYTES,
				"--backend-batch-limit=1")) {
			KvClient client = connect(List.of("127.0.0.1:" + etcd.port()), Duration.ofMinutes(1));
			ProxyManager<String> buckets = buckets(client);
			Bucket known = buckets.getProxy("known", () -> DAILY);
			Bucket stranger = buckets.getProxy("stranger", () -> DAILY);
			assertThat(known.tryConsume(1)).isTrue();
			addHistory(client, 90);
			await("the refusal of new buckets").pollInterval(POLL).untilAsserted(() -> {
				buckets.removeProxy("stranger");
				assertThatThrownBy(() -> stranger.tryConsume(1)).hasMessageContaining("compact the history");
			});
			assertThat(known.tryConsume(1)).isTrue();
			addHistory(client, 95);
			await("the refusal of writes").pollInterval(POLL)
				.untilAsserted(() -> assertThatThrownBy(known::reset).hasMessageContaining("compact the history"));
			long revision = client.put("sessions/a", "still has room");
			client.store()
				.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
				.join();
			await("room").pollInterval(POLL).ignoreExceptionsInstanceOf(KvException.class).until(() -> {
				// etcd counts its free pages when it commits.
				client.put("sessions/a", "again");
				return stranger.tryConsume(1);
			});
		}
	}

	/** Fills a part of the capacity, which on etcd is seven eighths of the quota. */
	private static void addHistory(KvClient client, int percent) {
		GrpcKvStore store = requireNonNull(ClientInternals.of(client).store().external());
		// Large values would leave gaps in etcd's file, which count against the quota.
		TxnRequest.Builder puts = TxnRequest.newBuilder();
		for (int i = 0; i < 120; i++) {
			puts.addSuccessBuilder()
				.getRequestPutBuilder()
				.setKey(ByteString.copyFromUtf8("history/" + i))
				.setValue(ByteString.copyFrom(new byte[500]));
		}
		while (store.status().join().getDbSizeInUse() < QUOTA_BYTES / 8 * 7 * percent / 100 + 100_000) {
			store.txn(puts.build()).join();
		}
	}

	/** Runs the work in four threads of each client. */
	private void inThreeInstances(List<String> endpoints, Duration timeout, Consumer<Bucket> work) {
		List<CompletableFuture<Void>> workers = new ArrayList<>();
		for (int instance = 0; instance < 3; instance++) {
			Bucket bucket = buckets(connect(endpoints, timeout)).getProxy("shared", () -> DAILY);
			for (int thread = 0; thread < 4; thread++) {
				workers.add(ProcessCluster.inBackground(() -> work.accept(bucket)));
			}
		}
		workers.forEach(CompletableFuture::join);
	}

	private static ProxyManager<String> buckets(KvClient client) {
		KvRateLimitProperties properties = new KvRateLimitProperties();
		properties.setSecret("of the test");
		return new KvProxyManager(client, properties);
	}

	private KvClient connect(List<String> endpoints, Duration timeout) {
		GrpcKvStore store = GrpcKvStore.builder(endpoints).requestTimeout(timeout).build();
		KvClient client = KvClient.builder(store).requestTimeout(timeout).onClose(store::close).build();
		this.clients.add(client);
		return client;
	}

}
