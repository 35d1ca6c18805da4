package dev.kvserver.conformance.clients;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.concurrency.KvReadWriteLock;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Locks and elections of {@code kv-client} in one queue with those of etcd: its Lock
 * service, and etcdctl, which uses the package {@code concurrency} of etcd's Go client.
 */
@Tag("real-etcd")
@Timeout(120)
class KvCoordinationCasesTests {

	private static ServerUnderTest start(boolean real) {
		return real ? EtcdProcess.startFast(EtcdBinary.reference()) : Candidates.start(false);
	}

	private static GrpcKvStore store(ServerUnderTest server) {
		return GrpcKvStore.builder(List.of("127.0.0.1:" + server.port())).build();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void lockIsSharedWithEtcdctlAndTheLockService(boolean real) throws Exception {
		ByteString name = ByteString.copyFromUtf8("lock");
		try (ServerUnderTest server = start(real);
				GrpcKvStore store = store(server);
				KvClient client = KvClient.builder(store).build();
				KvClient another = KvClient.builder(store).build()) {
			Etcdctl etcdctl = new Etcdctl(EtcdBinary.etcdctl(), server.port());
			KvOwnership first = new KvLocks(client, "", Duration.ofSeconds(10)).acquire("lock");
			try (ChildProcess second = etcdctl.start("lock", "lock")) {
				etcdctl.awaitKeys("lock/", 2);
				ListenableFuture<LockResponse> third = LockGrpc.newFutureStub(store.channel())
					.lock(LockRequest.newBuilder().setName(name).build());
				etcdctl.awaitKeys("lock/", 3);
				CompletableFuture<KvOwnership> fourth = new KvLocks(another, "", Duration.ofSeconds(10))
					.acquireAsync("lock");
				etcdctl.awaitKeys("lock/", 4);
				first.close();
				second.readUntil((line) -> line.startsWith("lock/"));
				assertThat(third.isDone()).isFalse();
				second.terminate();
				ByteString key = third.get(30, TimeUnit.SECONDS).getKey();
				assertThat(fourth).isNotDone();
				LockGrpc.newBlockingStub(store.channel()).unlock(UnlockRequest.newBuilder().setKey(key).build());
				assertThat(fourth.get(30, TimeUnit.SECONDS).token()).isGreaterThan(first.token());
			}
		}
	}

	/** Follows the manual's section about releasing a lock by hand. */
	@Test
	void lockIsSeenAndReleasedByHand() throws Exception {
		try (ServerUnderTest server = start(false);
				GrpcKvStore store = store(server);
				KvClient client = KvClient.builder(store).build()) {
			Etcdctl etcdctl = new Etcdctl(EtcdBinary.etcdctl(), server.port());
			KvLocks locks = new KvLocks(client);
			KvOwnership stuck = locks.acquire("prices");
			CompletableFuture<Void> lost = new CompletableFuture<>();
			stuck.onLost(() -> lost.complete(null));
			CompletableFuture<KvOwnership> next = new KvLocks(client).acquireAsync("prices");
			etcdctl.awaitKeys("locks/prices/", 2);
			try (ChildProcess last = etcdctl.start("lock", "locks/prices")) {
				etcdctl.awaitKeys("locks/prices/", 3);
				List<KvClaim> queue = locks.queue("prices");
				assertThat(queue).hasSize(3);
				assertThat(queue.get(2).identity()).isEmpty();
				List<String> lines = etcdctl
					.output("get", "--prefix", "locks/prices/", "--sort-by=CREATE", "--order=ASCEND")
					.lines()
					.toList();
				assertThat(lines.get(1)).isEqualTo("holder=" + queue.get(0).identity());
				etcdctl.run("del", lines.get(0));
				lost.get(30, TimeUnit.SECONDS);
				assertThat(stuck.isHeld()).isFalse();
				KvOwnership second = next.get(30, TimeUnit.SECONDS);
				assertThat(second.token()).isEqualTo(queue.get(1).token());
				second.close();
				last.readUntil((line) -> line.startsWith("locks/prices/"));
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void readWriteLockIsSharedWithTheRecipeOfGo(boolean real) throws Exception {
		try (ServerUnderTest server = start(real);
				GrpcKvStore store = store(server);
				KvClient client = KvClient.builder(store).build()) {
			Etcdctl etcdctl = new Etcdctl(EtcdBinary.etcdctl(), server.port());
			KvReadWriteLock lock = new KvLocks(client, "", Duration.ofSeconds(10)).readWriteLock("rw");
			KvOwnership reading = lock.acquireRead();
			CompletableFuture<KvOwnership> writing;
			try (ChildProcess reader = rwMutex("read", server)) {
				reader.readUntil("held");
				reading.close();
				assertThat(lock.tryAcquireWrite()).isNull();
				writing = lock.acquireWriteAsync();
				etcdctl.awaitKeys("rw/write/", 1);
				reader.terminate();
			}
			KvOwnership written = writing.get(30, TimeUnit.SECONDS);
			try (ChildProcess writer = rwMutex("write", server)) {
				etcdctl.awaitKeys("rw/write/", 2);
				written.close();
				writer.readUntil("held");
				assertThat(lock.tryAcquireRead()).isNull();
				CompletableFuture<KvOwnership> later = lock.acquireReadAsync();
				writer.terminate();
				assertThat(later.get(30, TimeUnit.SECONDS).token()).isGreaterThan(written.token());
			}
		}
	}

	private static ChildProcess rwMutex(String mode, ServerUnderTest server) {
		Path program = Path.of(System.getProperty("basedir", "."), "etcd", "bin", "rwmutex").toAbsolutePath();
		return CommandLine.start(List.of(program.toString(), mode, "127.0.0.1:" + server.port(), "rw"));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void electionIsSharedWithEtcdctl(boolean real) throws Exception {
		BlockingQueue<KvOwnership> terms = new LinkedBlockingQueue<>();
		try (ServerUnderTest server = start(real);
				GrpcKvStore store = store(server);
				KvClient client = KvClient.builder(store).build();
				KvElection first = KvElection.join(client, "", "election", "ours", Duration.ofSeconds(10),
						Duration.ofSeconds(20), terms::add)) {
			Etcdctl etcdctl = new Etcdctl(EtcdBinary.etcdctl(), server.port());
			KvOwnership before = terms.poll(30, TimeUnit.SECONDS);
			assertThat(before).isNotNull();
			try (ChildProcess observer = etcdctl.start("elect", "--listen", "election");
					ChildProcess second = etcdctl.start("elect", "election", "theirs")) {
				observer.readUntil("ours");
				etcdctl.awaitKeys("election/", 2);
				first.stepDown().get(30, TimeUnit.SECONDS);
				second.readUntil("theirs");
				observer.readUntil("theirs");
				second.terminate();
				assertThat(terms.poll(30, TimeUnit.SECONDS)).isNotNull()
					.satisfies((again) -> assertThat(again.token()).isGreaterThan(before.token()));
				observer.readUntil("ours");
			}
		}
	}

	@Test
	void restartOfTheServerLeavesOneLeader() throws Exception {
		BlockingQueue<KvOwnership> terms = new LinkedBlockingQueue<>();
		try (EtcdProcess server = EtcdProcess.startFast(EtcdBinary.reference());
				GrpcKvStore store = store(server);
				KvClient client = KvClient.builder(store).build();
				KvElection first = KvElection.join(client, "", "election", "a", Duration.ofSeconds(3),
						Duration.ofSeconds(1), terms::add);
				KvElection second = KvElection.join(client, "", "election", "b", Duration.ofSeconds(3),
						Duration.ofSeconds(1), terms::add)) {
			KvOwnership leader = terms.poll(30, TimeUnit.SECONDS);
			CompletableFuture<Void> lost = new CompletableFuture<>();
			assertThat(leader).isNotNull();
			leader.onLost(() -> lost.complete(null));
			server.kill();
			lost.get(30, TimeUnit.SECONDS);
			assertThat(first.leadership()).isNull();
			assertThat(second.leadership()).isNull();
			server.start();
			assertThat(terms.poll(30, TimeUnit.SECONDS)).isNotNull()
				.satisfies((next) -> assertThat(next.token()).isGreaterThan(leader.token()));
			assertThat(terms).isEmpty();
		}
	}

}
