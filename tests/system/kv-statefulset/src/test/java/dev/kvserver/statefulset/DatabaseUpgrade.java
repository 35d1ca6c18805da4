package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Rolls a {@link Deployment} on PostgreSQL from the previous build to this one and back,
 * under the writes of a {@link Visitor}. In each rollout, both builds serve side by side.
 */
final class DatabaseUpgrade {

	private static final String WRITES = "writes/";

	private static final Duration LONG_LEASE = Duration.ofHours(1);

	private static final Duration SHORT_LEASE = Duration.ofSeconds(6);

	private final WebService service = new WebService();

	private final History history = new History();

	private final Visitor visitor = new Visitor(this.service, this.history);

	/** The acknowledged writes below {@link #WRITES}, in their order. */
	private final List<Write> writes = new ArrayList<>();

	private final Postgres postgres;

	private final String database;

	DatabaseUpgrade(Postgres postgres) {
		this.postgres = postgres;
		this.database = postgres.createDatabase();
	}

	/** Takes the class path of the previous build, and the directory for the logs. */
	void run(String previous, Path directory) throws IOException {
		Node.delete(directory);
		Path job = Files.createDirectories(directory).resolve("job.log");
		Map<String, String> variables = Deployment.variables(this.postgres.url(this.database), job);
		// A busy machine does not reach these times.
		variables.put("KV_CLIENT_REQUESTTIMEOUT", "60s");
		variables.put("KV_LOCK_TIMETOLIVE", "2m");
		try (Deployment deployment = new Deployment(variables, this.service, directory)) {
			deployment.setClassPath(previous);
			deployment.scale(1);
			this.visitor.start();
			for (String next : List.of(System.getProperty("java.class.path"), previous)) {
				deployment.setClassPath(next);
				roll(deployment);
				String pod = deployment.instances().get(0).name;
				await("the job on " + pod).until(() -> Files.readAllLines(job).contains(pod));
			}
			assertThat(Files.readAllLines(job)).as("the runs of the job").doesNotContain(LeaderJob.OVERLAP);
		}
		finally {
			this.visitor.stop();
		}
	}

	private void roll(Deployment deployment) throws IOException {
		try (KvClient old = connect(deployment.instances().get(0))) {
			// The new pod loads a snapshot and later rows of the other build.
			long lease = putWithLease(old, "kept", LONG_LEASE);
			write(old);
			awaitSnapshot(old);
			write(old);
			deployment.scale(2);
			try (KvClient next = connect(deployment.instances().get(1))) {
				verifyService(List.of(old, next));
				putWithLease(old, "abandoned", SHORT_LEASE);
				deployment.scale(1);
				verifyService(List.of(next));
				await("the expiry of a lease of the other build").until(() -> next.get("abandoned") == null);
				assertThat(next.store().leaseKeepAlive(lease).join().getTTL()).isEqualTo(LONG_LEASE.toSeconds());
				assertThat(next.get("kept")).as("the key of a lease that is alive").isNotNull();
				next.revokeAsync(lease).join();
				assertThat(next.get("kept")).as("the key of a revoked lease").isNull();
			}
		}
	}

	private static KvClient connect(Deployment.Instance instance) {
		Duration timeout = Duration.ofMinutes(1);
		String endpoint = instance.address().getHostAddress() + ":" + Deployment.CLIENT_PORT;
		GrpcKvStore store = GrpcKvStore.builder(List.of(endpoint)).requestTimeout(timeout).build();
		return KvClient.builder(store).requestTimeout(timeout).onClose(store::close).build();
	}

	private static long putWithLease(KvClient client, String key, Duration timeToLive) {
		long lease = client.store().leaseGrant(Requests.leaseGrant(timeToLive)).join().getID();
		client.store().put(Requests.put(Keys.of(key), ByteString.EMPTY, lease)).join();
		return lease;
	}

	private void write(KvClient client) {
		String value = Integer.toString(this.writes.size());
		this.writes.add(new Write(value, client.put(WRITES + value, value)));
	}

	/** Fills the log with writes that change nothing, since their condition is false. */
	private void awaitSnapshot(KvClient client) {
		long last = this.postgres.number(this.database, "SELECT MAX(seq) FROM kv_log");
		ByteString key = Keys.of("ballast");
		TxnRequest ballast = Requests.txnIf(Requests.createdAt(key, 1),
				Requests.putOp(key, ByteString.copyFrom(new byte[1 << 20]), 0));
		await("a snapshot").pollInterval(Duration.ofMillis(500)).until(() -> {
			client.txn(ballast);
			return this.postgres.number(this.database, "SELECT MAX(seq) FROM kv_snapshot WHERE part = 0") > last;
		});
	}

	/** Each pod has all writes, and its watch gets the history and the new ones. */
	private void verifyService(List<KvClient> pods) {
		for (KvClient pod : pods) {
			long first = pod.getAll(WRITES).stream().mapToLong(KvEntry::modRevision).min().orElse(0);
			List<Write> watched = new CopyOnWriteArrayList<>();
			pod.watch(KvWatchRequest.prefix(WRITES).fromRevision(first),
					(events) -> events.forEach((event) -> watched.add(Write.of(event.entry()))))
				.started()
				.join();
			pods.forEach(this::write);
			assertThat(pod.getAll(WRITES)).map(Write::of).containsExactlyInAnyOrderElementsOf(this.writes);
			await("the events").untilAsserted(() -> assertThat(watched).isEqualTo(this.writes));
		}
		long visits = this.visitor.last().session() + 2L * pods.size();
		await("visits of each pod").until(() -> {
			assertThat(this.history.takeFailures()).as("the failed requests").isEmpty();
			assertThat(this.visitor.violations()).isEmpty();
			return this.visitor.last().session() > visits;
		});
	}

	private record Write(String value, long revision) {

		static Write of(KvEntry entry) {
			return new Write(entry.value().toStringUtf8(), entry.modRevision());
		}

	}

}
