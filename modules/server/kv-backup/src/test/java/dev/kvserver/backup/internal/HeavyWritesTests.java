package dev.kvserver.backup.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Backlogs that are so large that they are uploaded before a round is due. */
@Tag("more-integration")
class HeavyWritesTests extends BackupFixture {

	private static final String LARGE = "x".repeat(1 << 20);

	private final AtomicInteger manifests = new AtomicInteger();

	@Test
	void theManifestWaitsUnlessTheHistoryIsShort() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		try (KvServer earlier = start(server("data", null))) {
			for (int i = 0; i < 200; i++) {
				put(earlier, "small", "value" + i);
			}
		}
		AtomicBoolean pruning = new AtomicBoolean();
		this.location.before = (operation, name) -> pruning.compareAndSet(false, name.endsWith(BackupObject.SNAPSHOTS));
		KvServer server = start("data");
		await("the last step of the maintenance").until(pruning::get);
		this.location.afterPut = (name) -> this.manifests.addAndGet(name.startsWith(Manifest.FOLDER) ? 1 : 0);
		for (int i = 0; i < 5; i++) {
			writeUntilUploaded(server);
		}
		assertThat(this.manifests).hasValue(0);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));

		put(server, "small", "compacted before its upload");
		put(server, "small", "last");
		server.admin().compact();
		writeUntilUploaded(server);
		assertThat(this.manifests).hasPositiveValue();
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
	}

	/** The upload only begins after the compaction, which reaches all of the backlog. */
	@Test
	void compactionRemovesNothingBeforeItIsArchived() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		KvServer server = startVerified("data");
		CountDownLatch compacted = new CountDownLatch(1);
		this.location.before = (operation, name) -> Uninterruptibles.awaitUninterruptibly(compacted);
		long early = put(server, "large", "early");
		StoreContent expected = StoreContent.of(server);
		for (int i = 0; i < 40; i++) {
			put(server, "large", LARGE);
		}
		long last = server.status().revision();
		CompletableFuture<?> removed = server.store()
			.compact(CompactionRequest.newBuilder().setRevision(last).setPhysical(true).build());
		await("the compaction").until(() -> server.status().compactRevision() == last);
		compacted.countDown();

		removed.join();
		awaitArchived(server);
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoints.at(early))).isEqualTo(expected);
		await("the removal").until(() -> server.status().space().inUse() < 4L * LARGE.length());
	}

	/** The backlog is too small to be urgent, and the next round is half an hour away. */
	@Test
	void compactionDoesNotWaitForTheNextRound() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		KvServer server = startVerified("data");
		put(server, "small", "first");
		long last = put(server, "small", "last");

		server.admin().compact();

		awaitStatus(server, (status) -> status.archivedRevision() == last);
	}

	/** The deleted values are most of the quota, but no write needs their space. */
	@Test
	void earlyCompactionAfterALargeDeletionLeavesNoGap() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		KvServer server = start(server(null, this.options)
			.store(StoreOptions.builder().backup(this.options).quotaBytes(10 << 20).build())
			.earlyCompaction(true));
		awaitStatus(server, (status) -> status.lastVerified() != null);
		for (int i = 0; i < 7; i++) {
			put(server, "large" + i, LARGE);
		}
		long before = server.status().revision();
		StoreContent expected = StoreContent.of(server);

		server.store()
			.deleteRange(DeleteRangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("l"))
				.setRangeEnd(ByteString.copyFromUtf8("m"))
				.build())
			.join();

		await("the removal").until(() -> server.status().space().inUse() < LARGE.length());
		server.admin().backUp();
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoints.at(before))).isEqualTo(expected);
	}

	private static void writeUntilUploaded(KvServer server) {
		for (int i = 0; i < 8; i++) {
			put(server, "large", LARGE);
		}
		awaitArchived(server);
	}

}
