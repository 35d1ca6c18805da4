package dev.kvserver.conformance.clients;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** etcd does not tell the size of a range, and frees nothing before a compaction. */
@Tag("more-clients")
class BudgetOnEtcdTests {

	private static final int QUOTA_BYTES = 16 << 20;

	private static final int LARGE = 50_000;

	@AutoClose
	private final EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference(),
			"--quota-backend-bytes=" + QUOTA_BYTES, "--backend-batch-limit=1");

	private final GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + this.etcd.port()))
		.requestTimeout(Duration.ofMinutes(1))
		.build();

	private final KvClient client = KvClient.builder(this.store)
		.requestTimeout(Duration.ofMinutes(1))
		.onClose(this.store::close)
		.build();

	private final Budget budget = ClientInternals.of(this.client).budgets().get(BudgetKind.SESSIONS, "sessions/");

	@BeforeEach
	void evictTheFloodFirst() {
		RangeRequest first = Requests.prefix(Keys.of("sessions/")).setLimit(1).build();
		this.budget.setEvictor((shortage) -> this.store.range(first)
			.thenCompose((found) -> this.client.store()
				.deleteRange(Requests.delete(found.getKvs(0).getKey()))
				.thenApply(DeleteRangeResponse::getDeleted)));
	}

	@AfterEach
	void etcdWasNeverFull() {
		try (this.client) {
			assertThat(this.store.status().join().getErrorsList()).isEmpty();
		}
	}

	@Test
	void floodIsEvictedIfEtcdCompacts() {
		ClientInternals.of(this.client).budgets().setLimit(BudgetKind.SESSIONS, QUOTA_BYTES / 4);
		IntStream.range(0, 300).forEach((key) -> write("returned-" + key, 100));
		for (int key = 0; key < 2 * QUOTA_BYTES / LARGE; key++) {
			long revision = write("flood-" + key, LARGE);
			if (key % 20 == 0) {
				this.store.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
					.join();
			}
		}
		assertThat(this.client.getAll("sessions/returned")).hasSize(300);
		assertThat(this.client.getAll("sessions/flood")).as("most of the 83 that fit").hasSizeBetween(55, 90);
		assertThat(this.client.get("sessions/flood-0")).isNull();
	}

	@Test
	void withoutCompactionAFloodLeavesRoomForTheApplication() {
		assertThatThrownBy(() -> IntStream.range(0, QUOTA_BYTES / LARGE).forEach((key) -> write("flood-" + key, LARGE)))
			.hasCauseInstanceOf(OverBudgetException.class)
			.hasMessageContaining("compact the history");
		this.client.put("values/a", "still has room");
		assertThat(requireNonNull(this.budget.figures()).limitBytes()).as("the default, whatever etcd holds")
			.isEqualTo(QUOTA_BYTES / 8 * 7 / 8 * 3);
	}

	@Test
	void firstWriteIsNotTakenForTheSizeOfTheKeysThatExist() {
		IntStream.range(0, 200).forEach((key) -> this.client.put("sessions/old-" + key, ""));
		this.client.put("values/a", ByteString.copyFrom(new byte[1_000_000]));
		write("large", LARGE);
		await("the estimate")
			.until(() -> this.budget.figures() != null && requireNonNull(this.budget.figures()).usedBytes() >= LARGE);
		assertThat(requireNonNull(this.budget.figures()).usedBytes()).isLessThan(2 * LARGE);
	}

	private long write(String key, int bytes) {
		RequestOp put = Requests.putOp(Keys.of("sessions/" + key), ByteString.copyFrom(new byte[bytes]), 0);
		return this.budget
			.write(WriteCost.ofNewKey(bytes), this.budget.newDeadline(),
					() -> this.client.txnAsync(TxnRequest.newBuilder().addSuccess(put).build()))
			.join()
			.getHeader()
			.getRevision();
	}

}
