package dev.kvserver.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Writes that are sent at once, so that none is applied when the next one is admitted.
 */
@Timeout(120)
class PendingWritesTests {

	private static final int QUOTA_BYTES = 20 << 20;

	private static final ByteString VALUE = random(1 << 20);

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	@Tag("integration")
	void copiesStayWithinTheQuota(boolean onDisk, boolean valueIsStored, @TempDir Path directory) {
		try (KvServer server = KvServer.open((onDisk ? options().dataDirectory(directory) : options()).build())) {
			KvStore store = server.store();
			CompletableFuture<?> first = store.put(put(0).setValue(VALUE).build());
			if (valueIsStored) {
				first.join();
			}
			List<String> outcomes = outcomes(200, () -> store.put(put(0).setIgnoreValue(true).build()));
			assertThat(outcomes).containsOnly("OK", EtcdError.NO_SPACE.text());
			assertThat(Collections.frequency(outcomes, "OK")).isBetween(8, 19);
			assertThat(store.deleteRange(DeleteRangeRequest.newBuilder().setKey(put(0).getKey()).build())
				.join()
				.getDeleted()).isOne();
		}
	}

	@Test
	void writesThatMightHaveFilledTheQuotaAreNotRefused() {
		try (KvServer server = KvServer.open(options().build())) {
			server.store().put(put(0).build()).join();
			assertThat(outcomes(200, () -> server.store().put(put(0).setIgnoreValue(true).build()))).containsOnly("OK");
			TxnRequest unwritten = TxnRequest.newBuilder()
				.addFailure(RequestOp.newBuilder().setRequestPut(put(0).setValue(VALUE.substring(0, 400_000))))
				.build();
			assertThat(outcomes(60, () -> server.store().txn(unwritten))).containsOnly("OK");
		}
	}

	/** The log thread is held while the values are still empty. */
	@Test
	void aTransactionFailsIfItsValuesGrowAfterItsAdmission(@TempDir Path directory) {
		KvServerOptions options = KvServerOptions.builder()
			.dataDirectory(directory)
			.port(Loopback.port().maxBufferedBytes(8 << 20).build())
			.build();
		try (Engine engine = Engine.open(options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE, () -> {
		})) {
			CompletableFuture<Boolean> admitted = new CompletableFuture<>();
			CompletableFuture<Boolean> held = new CompletableFuture<>();
			engine.requests().put(put(9).build(), Completion.of((response) -> {
				held.complete(true);
				admitted.join();
			}, held::completeExceptionally));
			held.join();
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			List<CompletableFuture<?>> puts = new ArrayList<>();
			for (int i = 0; i < 3; i++) {
				puts.add(engine.embedded().put(put(i).setValue(VALUE).build()));
				txn.addSuccessBuilder().setRequestPut(put(i).setIgnoreValue(true));
			}
			CompletableFuture<?> copies = engine.embedded().txn(txn.build());
			admitted.complete(true);
			puts.forEach(CompletableFuture::join);
			assertThatException().isThrownBy(copies::join).withMessageContaining("use several transactions");
			assertThat(engine.embedded()
				.txn(txn.removeSuccess(0).removeSuccess(0).build())
				.join()
				.getHeader()
				.getRevision()).isEqualTo(6);
		}
	}

	private static KvServerOptions.Builder options() {
		return KvServerOptions.builder().store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build());
	}

	private static List<String> outcomes(int count, Supplier<CompletableFuture<?>> write) {
		List<CompletableFuture<String>> sent = Stream.generate(write)
			.limit(count)
			.map((each) -> each.handle((response, failure) -> (failure != null)
					? String.valueOf(Throwables.getRootCause(failure).getMessage()) : "OK"))
			.toList();
		return sent.stream().map(CompletableFuture::join).toList();
	}

	private static PutRequest.Builder put(int key) {
		return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key" + key));
	}

	private static ByteString random(int size) {
		byte[] bytes = new byte[size];
		new SplittableRandom(1).nextBytes(bytes);
		return ByteString.copyFrom(bytes);
	}

}
