package dev.kvserver.server.internal.replication.apply;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Applies entries without callers and without admission, as a follower or a replay does.
 */
final class AppliedState {

	private final MvccStore store;

	private final Lessor lessor = new Lessor(2, true);

	private final ApplyLoop loop;

	private BooleanSupplier memoryIsShort = () -> false;

	private long index;

	AppliedState(Storage storage, Executor background) {
		this.store = MvccStore.open(storage, new MvccOptions(0, 1_000), background, null);
		this.loop = new ApplyLoop(
				ReplicatedState.load(storage, new FormatLevel(storage, Build.CURRENT), this.store, this.lessor,
						Membership.load(storage, 2, List.of(), "3.7.0"),
						new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false)),
				1, 2, BackupJournal.open(storage, this.store, KvServerOptions.builder().build()),
				new CompactionPacer(this.store, Duration.ZERO, () -> 0, null, () -> this.memoryIsShort.getAsBoolean()));
	}

	MvccStore store() {
		return this.store;
	}

	ApplyLoop loop() {
		return this.loop;
	}

	void memoryIsShortWhile(BooleanSupplier condition) {
		this.memoryIsShort = condition;
	}

	long heapBytes() {
		return this.store.heapBytes() + this.lessor.heapBytes();
	}

	void apply(InternalRaftRequest.Builder request) {
		apply(1, (i) -> request);
	}

	/** Applies requests as one batch. */
	void apply(int count, IntFunction<InternalRaftRequest.Builder> request) {
		List<LogEntry> batch = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			batch.add(new LogEntry(++this.index, 1, request.apply(i).build(), null));
		}
		this.loop.apply(batch);
	}

	static InternalRaftRequest.Builder entry() {
		return InternalRaftRequest.newBuilder();
	}

	static ByteString key(int number, int length) {
		return Bytes.wrap(ByteBuffer.allocate(length).putInt(number).array());
	}

	static PutRequest.Builder put(int number, int keyLength) {
		return PutRequest.newBuilder().setKey(key(number, keyLength));
	}

	static InternalRaftRequest.Builder deleteAll() {
		ByteString zero = ByteString.copyFrom(new byte[1]);
		return entry().setDeleteRange(DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero));
	}

	InternalRaftRequest.Builder compaction() {
		return entry().setCompaction(CompactionRequest.newBuilder().setRevision(this.store.revision()));
	}

}
