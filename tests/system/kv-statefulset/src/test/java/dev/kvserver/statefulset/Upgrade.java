package dev.kvserver.statefulset;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

import org.yaml.snakeyaml.Yaml;

import dev.kvserver.api.internal.format.Build;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Rolls three pods from the previous build to this one and back, under the load of
 * {@link Rollouts}. A partition holds each rollout after each pod, for the checks.
 */
final class Upgrade {

	private static final List<String> PODS = StatefulSet.names(3);

	private static final String PASSWORD = "password-of-root";

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final Node node;

	private final StatefulSet set;

	private final Rollouts rollouts;

	/** The version that each pod should run. */
	private final Map<String, String> versions = new TreeMap<>();

	private Map<String, Long> voters = Map.of();

	/** The number in the cache. */
	private int note;

	Upgrade(Node node, StatefulSet set) {
		this.node = node;
		this.set = set;
		this.rollouts = new Rollouts(node, set, true);
	}

	/** Takes the version and the class path of the previous build. */
	void run(String version, String classPath) throws IOException {
		PodSpec previous = spec(classPath);
		this.rollouts.start(
				new Template(previous, Template.PLAIN.properties())
					.with("kv.backup.location",
							"file:" + Files.createDirectories(this.node.volume("backups").resolve("timelines"))
								.getParent())
					.with("kv.backup.encryption-keys", Template.SECRET)
					.with("kv.backup.interval", "1s")
					.with("kv.cache.shared", true)
					.with("kv.cache.time-to-live", "1h")
					.with("kv.lock.time-to-live", "2m")
					.with("kv.server.listen.addresses", "*:2379")
					.with("kv.server.snapshot.count", 50)
					.with("kv.server.auth.enabled", true)
					.with("kv.server.auth.bcrypt-cost", 4)
					.with("kv.server.auth.users.root.password", PASSWORD)
					.with("management.endpoints.web.exposure.include", "kv"),
				PODS.size());
		this.voters = this.set.settle();
		this.set.await("logs without their first entries",
				() -> this.set.pods().stream().allMatch(this::hasTruncatedLog));
		PODS.forEach((name) -> this.versions.put(name, version));
		this.set.pod("app-0").container().ask("note " + this.note);
		roll(spec(System.getProperty("java.class.path")), Build.CURRENT.version());
		roll(previous, version);
	}

	/** The second snapshot of a member removes the entries before the first one. */
	private boolean hasTruncatedLog(Pod pod) {
		String metric = "etcd_snap_fsync_duration_seconds_count ";
		return send(request(pod, PodSpec.PROBE_PORT, "metrics")).lines()
			.anyMatch((line) -> line.startsWith(metric) && Double.parseDouble(line.substring(metric.length())) >= 2);
	}

	private static PodSpec spec(String classPath) {
		// Of two class paths, the JVM takes the last one. Too few JVMs start for an
		// archive of classes to pay off, so they save the verification instead.
		return new PodSpec(
				List.of("-cp", classPath, "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"),
				UpgradeApplication.class, WebApplication.PORT);
	}

	private void roll(PodSpec spec, String version) throws IOException {
		Template next = new Template(spec, this.set.template().properties());
		// The backup has a snapshot and later changes, both of the build that is
		// replaced.
		this.set.ask("app-0", "lead app-0");
		this.set.ask("app-0", "back-up");
		this.set.settle();
		List<History.Operation> archived = this.node.history().operations();
		long visits = this.rollouts.visitor().last().session();
		this.rollouts.awaitBackup();
		Pod copy = startCopy(next);

		// This pod loses its volume, so it needs a snapshot from the other build.
		this.set.update(next);
		this.set.deleteVolume("app-2");
		assertThat(update(2, version)).as("the members that were replaced").containsExactly("app-2");
		assertThat(Files.readString(this.node.log("app-0")) + Files.readString(this.node.log("app-1"))).contains(
				"The whole state was sent to member " + Long.toHexString(requireNonNull(this.voters.get("app-2"))));
		verifyCopy(copy, archived, visits);
		verify();

		// The others open the files of the other build. Each build leads the other one.
		for (int ordinal = 1; ordinal >= 0; ordinal--) {
			this.set.ask("app-0", "lead " + ((ordinal == 1) ? "app-2" : "app-0"));
			assertThat(update(ordinal, version)).as("the members that were replaced").isEmpty();
			verify();
		}
	}

	/** Lets the rollout pass a pod, and returns the names that have new members. */
	private List<String> update(int ordinal, String version) {
		Map<String, Long> before = this.voters;
		this.versions.put(StatefulSet.name(ordinal), version);
		this.set.setPartition(ordinal);
		this.voters = this.set.settle();
		return PODS.stream().filter((name) -> !Objects.equals(before.get(name), this.voters.get(name))).toList();
	}

	/** Starts a single server that restores the newest backup. */
	private Pod startCopy(Template template) throws IOException {
		Path directory = Files.createTempDirectory(this.node.volume(""), "copy");
		return new Pod(this.node, "copy-0",
				template.with(Template.RESTORE_BACKUP, "read-only")
					.with("kv.server.mode", "standalone")
					.with("kv.server.store.data-dir", directory.resolve("data"))

					.with(LeaderJob.FILE, directory.resolve("job.log")),
				false);
	}

	private void verifyCopy(Pod copy, List<History.Operation> archived, long visits) throws IOException {
		this.set.await("the restore", () -> !copy.reap() && copy.container().responds());
		History.verify(archived, copy.container().ask("list"));
		HttpResponse<String> visit = this.rollouts.visitor().send(copy.container().address());
		assertThat(visit.statusCode()).as("the status for the restored session").isEqualTo(HttpURLConnection.HTTP_OK);
		assertThat(Long.parseLong(visit.body().split(" ", 2)[0])).isGreaterThan(visits);
		readNote(copy);
		copy.kill();
		copy.reap();
	}

	private void verify() throws IOException {
		List<String> builds = PODS.stream().map((name) -> name + " " + this.versions.get(name)).toList();
		long revision = this.set.number("app-0", "revision");
		Set<String> hashes = new HashSet<>();
		for (Pod pod : this.set.pods()) {
			readNote(pod);
			this.note++;
			pod.container().ask("note " + this.note);
			hashes.add(hash(pod, revision));
			this.set.await(builds + " in the Actuator of " + pod.name(),
					() -> pod.container().ask("builds").containsAll(builds));
		}
		assertThat(hashes).as("the hashes of revision " + revision).hasSize(1);
		assertThat(this.rollouts.verify("The rollout to " + builds)).as("the failed requests").isEmpty();
	}

	/** Reads what another pod has left in the cache. */
	private void readNote(Pod pod) {
		List<String> expected = List.of(Integer.toString(this.note));
		this.set.await(expected + " in the cache of " + pod.name(),
				() -> pod.container().ask("cached").equals(expected));
	}

	/** Asks as the declared user. */
	private String hash(Pod pod, long revision) {
		String token = call(pod, "auth/authenticate", "", "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}",
				"token");
		return call(pod, "maintenance/hashkv", token, "{\"revision\":" + revision + "}", "hash");
	}

	private String call(Pod pod, String method, String token, String json, String field) {
		String body = send(request(pod, 2379, "v3/" + method).header("Authorization", token)
			.POST(HttpRequest.BodyPublishers.ofString(json)));
		Map<String, Object> response = new Yaml().load(body);
		return requireNonNull(response.get(field), body).toString();
	}

	private static HttpRequest.Builder request(Pod pod, int port, String path) {
		String host = pod.container().address().getHostAddress();
		return HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + "/" + path))
			.timeout(Duration.ofMinutes(2));
	}

	private String send(HttpRequest.Builder request) {
		return this.http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join().body();
	}

}
