package dev.kvserver.server.internal.replication.apply;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;

import static dev.kvserver.server.internal.replication.apply.AppliedState.deleteAll;
import static dev.kvserver.server.internal.replication.apply.AppliedState.entry;
import static dev.kvserver.server.internal.replication.apply.AppliedState.key;
import static dev.kvserver.server.internal.replication.apply.AppliedState.put;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Entries with large effects are applied in a JVM in which the state counts as half of
 * the heap. That leaves no room for a copy of it.
 */
@Tag("more-integration")
@Timeout(300)
class FullHeapTests {

	private static final int STATE_BYTES = 24 << 20;

	private static final int LEASES = 500;

	@Test
	void entriesNeedLittleMoreMemoryThanTheStateHasCounted(@TempDir Path directory) throws Exception {
		ChildProcess.java(FullHeapTests.class, "-Xmx48m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1")
			.arguments(directory.toString())
			.run()
			.expect(0);
	}

	public static void main(String[] arguments) throws IOException {
		Path directory = Path.of(arguments[0]);
		List<Consumer<AppliedState>> cases = List.of((state) -> expireAll(state, 200_000),
				(state) -> expireAll(state, 530_000), (state) -> expireAll(state, 8), FullHeapTests::deleteSmallKeys,
				FullHeapTests::shareLargeRole);
		for (Consumer<AppliedState> each : cases) {
			run(onDisk(directory), each);
			run(new MemoryStorage(), each);
		}
		run(onDisk(directory), FullHeapTests::copyValues);
	}

	private static Storage onDisk(Path directory) throws IOException {
		return RocksStorage.open(Files.createTempDirectory(directory, "db"), RocksOptions.DEFAULTS);
	}

	private static void run(Storage storage, Consumer<AppliedState> entries) {
		try (storage) {
			long revision = revisionAfter(storage, entries);
			assertThat(new AppliedState(storage, Runnable::run).store().revision()).isEqualTo(revision);
		}
	}

	private static long revisionAfter(Storage storage, Consumer<AppliedState> entries) {
		AppliedState state = new AppliedState(storage, Runnable::run);
		entries.accept(state);
		return state.store().revision();
	}

	/** The keys exist before they are attached, so the requests have other arrays. */
	private static void expireAll(AppliedState state, int keyLength) {
		state.apply(LEASES, (i) -> entry().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(i + 1L).setTTL(5)));
		while (state.heapBytes() < STATE_BYTES) {
			int first = (int) state.store().view().keyCount();
			int count = 1 + 8_000 / keyLength;
			state.apply(count, (i) -> entry().setPut(put(first + i, keyLength)));
			state.apply(count, (i) -> entry().setPut(put(first + i, keyLength).setLease(1L + i % LEASES)));
		}
		state.apply(entry().setLeaseExpire(
				LeaseExpireRequest.newBuilder().addAllIDs(LongStream.rangeClosed(1, LEASES).boxed().toList())));
		assertThat(state.store().view().keyCount()).isZero();
	}

	private static void deleteSmallKeys(AppliedState state) {
		while (state.heapBytes() < STATE_BYTES) {
			int first = (int) state.store().view().keyCount();
			state.apply(1_000, (i) -> entry().setPut(put(first + i, 4)));
		}
		long full = state.heapBytes();
		state.apply(deleteAll());
		assertThat(state.store().view().keyCount()).isZero();
		assertThat(state.heapBytes()).isLessThanOrEqualTo(full);
	}

	private static void shareLargeRole(AppliedState state) {
		state.apply(entry().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("role")));
		state.apply(200, (i) -> entry().setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("user" + i)));
		state.apply(200, (i) -> entry()
			.setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("user" + i).setRole("role")));
		state.apply(70,
				(i) -> entry().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
					.setName("role")
					.setPerm(Permission.newBuilder().setKey(key(i, (i == 0) ? 400_000 : 4)))));
	}

	private static void copyValues(AppliedState state) {
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		for (int i = 0; i < 30; i++) {
			state.apply(entry().setPut(put(i, 4).setValue(key(i, 1_400_000))));
			txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(i, 4).setIgnoreValue(true)));
		}
		state.apply(entry().setTxn(txn));
		state.apply(30, (i) -> entry().setPut(put(0, 4).setIgnoreValue(true)));
		assertThat(state.store().revision()).isEqualTo(62);
	}

}
