package dev.kvserver.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

import dev.kvserver.api.BlockingCall;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvSnapshotFiles;

/** Makes the keys with a prefix in a running store equal to those in a file. Blocks. */
final class PrefixRestore {

	private static final int PAGE_KEYS = 64;

	private static final int WRITES_PENDING_MAX = 64;

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final KvStore store;

	private final ByteString prefix;

	private final boolean dryRun;

	private final BackupProgress progress;

	private final Deque<CompletableFuture<?>> pending = new ArrayDeque<>();

	private long doneBytes;

	private long expired;

	PrefixRestore(KvStore store, ByteString prefix, boolean dryRun, BackupProgress progress) {
		this.store = store;
		this.prefix = prefix;
		this.dryRun = dryRun;
		this.progress = progress;
	}

	/** Fails before a long download if the store cannot be used. */
	void requireAccess() {
		BlockingCall.await(this.store.range(range(this.prefix).setCountOnly(true).build()), TIMEOUT);
	}

	RestoredPrefix restore(Path file, RestoredState state) {
		Map<ByteString, HashCode> differing = new HashMap<>();
		KvSnapshotFiles.readKeys(file, (key) -> {
			if (key.getKey().startsWith(this.prefix)) {
				differing.put(key.getKey(), hash(key));
			}
		});
		int wanted = differing.size();
		List<ByteString> surplus = compare(differing);
		if (!this.dryRun) {
			KvSnapshotFiles.readKeys(file, (key) -> {
				if (differing.containsKey(key.getKey())) {
					send(key.getSerializedSize(),
							this.store.put(PutRequest.newBuilder()
								.setKey(key.getKey())
								.setValue(key.getValue())
								.setLease(key.getLease())
								.build()));
				}
			});
			surplus.forEach((key) -> send(key.size(),
					this.store.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build())));
			awaitUntil(0);
		}
		return new RestoredPrefix(state, differing.size() - this.expired, surplus.size(),
				(long) wanted - differing.size(), this.expired);
	}

	/** Removes the keys that the store has, and returns those that it should not have. */
	private List<ByteString> compare(Map<ByteString, HashCode> wanted) {
		List<ByteString> surplus = new ArrayList<>();
		ByteString from = this.prefix;
		RangeResponse page;
		do {
			this.progress.update("Comparing the keys", 0, 0);
			page = BlockingCall.await(this.store.range(range(from).setLimit(PAGE_KEYS).build()), TIMEOUT);
			for (KeyValue key : page.getKvsList()) {
				if (!wanted.containsKey(key.getKey())) {
					surplus.add(key.getKey());
				}
				wanted.remove(key.getKey(), hash(key));
				from = key.getKey().concat(ByteString.copyFrom(new byte[1]));
			}
		}
		while (page.getMore());
		return surplus;
	}

	private RangeRequest.Builder range(ByteString from) {
		byte[] end = this.prefix.toByteArray();
		int length = end.length;
		while (length > 0 && ++end[length - 1] == 0) {
			length--;
		}
		// Without a successor, this leaves the byte 0, which stands for all later keys.
		return RangeRequest.newBuilder().setKey(from).setRangeEnd(ByteString.copyFrom(end, 0, Math.max(1, length)));
	}

	private static HashCode hash(KeyValue key) {
		return Hashing.sha256()
			.newHasher()
			.putLong(key.getLease())
			.putBytes(key.getValue().asReadOnlyByteBuffer())
			.hash();
	}

	private void send(int bytes, CompletableFuture<?> write) {
		this.pending.add(write);
		this.doneBytes += bytes;
		this.progress.update(BackupProgress.WRITING_KEYS, this.doneBytes, 0);
		awaitUntil(WRITES_PENDING_MAX);
	}

	private void awaitUntil(int left) {
		while (this.pending.size() > left) {
			try {
				BlockingCall.await(this.pending.remove(), TIMEOUT);
			}
			catch (EtcdException ex) {
				if (ex.error() != EtcdError.LEASE_NOT_FOUND) {
					throw ex;
				}
				this.expired++;
			}
		}
	}

}
