package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import dev.kvserver.backup.internal.BackupProgress;
import dev.kvserver.backup.internal.Backups;
import dev.kvserver.backup.s3.S3Location;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.S3Process;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Backups in real S3 servers, by processes of the command. */
@Tag("s3")
@ParameterizedClass
@ValueSource(strings = { "minio", "weed" })
@SuppressWarnings("NullAway.Init")
class S3BackupTests {

	private static S3Process s3;

	private final List<CommandProcess> members = new ArrayList<>();

	@Parameter
	String program;

	@TempDir
	Path directory;

	@BeforeParameterizedClassInvocation
	static void startS3(String program) {
		s3 = new S3Process(program);
		s3.start();
	}

	@AfterParameterizedClassInvocation(injectArguments = false)
	static void stopS3() {
		s3.close();
	}

	@AfterEach
	void stopMembers() {
		this.members.forEach(CommandProcess::close);
	}

	@Test
	void objectsOfAnySizeAndNumberStayWithinTheirPrefix() throws IOException {
		byte[] large = new byte[11 << 20];
		new SplittableRandom(1).nextBytes(large);
		Path small = Files.writeString(this.directory.resolve("small"), "1");
		try (BackupStore store = open("backups/a", S3Process.SECRET_KEY);
				BackupStore other = open("backups/ab", S3Process.SECRET_KEY)) {
			assertThat(store.list("")).isEmpty();
			other.put("large", small);
			store.put("large", small);
			store.put("large", Files.write(this.directory.resolve("large"), large));
			assertThat(store.list("")).isEqualTo(Map.of("large", (long) large.length));
			try (InputStream in = requireNonNull(store.get("large"))) {
				assertThat(in.readAllBytes()).isEqualTo(large);
			}
			IntStream.range(0, 1_001).parallel().forEach((number) -> store.put("many/" + number, small));
			assertThat(store.list("many/")).hasSize(1_001);
			assertThat(store.folders()).containsExactly("many");
			store.delete("large");
			store.delete("large");
			assertThat(store.get("large")).isNull();
			assertThat(other.list("")).containsOnlyKeys("large");
		}
	}

	@Test
	void onlyOldUploadsOfBackupsAreAborted() {
		assertThat(s3.request("PUT", "uploads").exit()).isZero();
		s3.request("POST", "uploads/1Z-0a/snapshots/own?uploads=");
		s3.request("POST", "uploads/foreign?uploads=");
		try (BackupStore store = open("uploads", S3Process.SECRET_KEY)) {
			store.deleteUnfinished(Instant.now().minusSeconds(3600));
			assertThat(s3.request("GET", "uploads?uploads=").output()).contains("/own", "foreign");
			store.deleteUnfinished(Instant.now().plusSeconds(3600));
			String left = s3.request("GET", "uploads?uploads=").output();
			assertThat(left).contains("foreign");
			// SeaweedFS does not say when an upload has begun.
			assertThat(left.contains("/own")).isEqualTo(this.program.equals("weed"));
		}
	}

	@Test
	void aMissingBucketOrAWrongSecretIsNotAnEmptyBucket() {
		try (BackupStore missing = open("missing/a", S3Process.SECRET_KEY);
				BackupStore denied = open("backups/a", "hunter2")) {
			assertThatExceptionOfType(BackupException.class).isThrownBy(() -> missing.list(""))
				.withMessageContaining("create the bucket");
			assertThatExceptionOfType(BackupException.class).isThrownBy(() -> denied.list(""))
				.withMessageContaining("AWS_ACCESS_KEY_ID")
				.withMessageNotContaining("hunter2");
		}
	}

	@Test
	void threeErasedMembersReturnAndTheirWatchersEndWithTheRightContent() throws IOException {
		Path key = Files.writeString(this.directory.resolve("key"), "A".repeat(43) + "=\n");
		List<String> flags = List.of("--backup-location=" + s3.location("backups/cluster"), "--backup-key-file=" + key);
		try (ProcessCluster<CommandProcess> cluster = ProcessCluster.ofCommand(3,
				concat(flags, "--autopilot", "--backup-restore=if-empty", "--backup-interval=1s"))) {
			cluster.startAll();
			awaitArchived(1);
			eraseAndRestore(cluster, flags);
		}
	}

	private void eraseAndRestore(ProcessCluster<CommandProcess> cluster, List<String> flags) {
		List<String> endpoints = cluster.endpoints();
		List<CommandProcess> erased = cluster.all().stream().map(cluster::member).toList();
		try (GrpcKvStore store = GrpcKvStore.builder(endpoints).requestTimeout(Duration.ofMinutes(1)).build();
				KvClient client = KvClient.builder(store).build();
				KvMirror cache = KvMirror.open(client, "k/");
				ChildProcess watcher = CommandLine
					.start(concat(List.of("etcd/bin/mirror"), endpoints.toArray(String[]::new)))) {
			long first = client.put("k/a", "1");
			awaitArchived(client.put("k/b", "1"));
			s3.suspend();
			client.put("k/lost", "1");
			client.delete("k/b");
			long lost = client.put("k/a", "lost");
			awaitContent(cache, watcher, "k/a:lost k/lost:1");
			erased.forEach(CommandProcess::lose);
			erased.forEach(CommandProcess::start);
			s3.resume();
			erased.forEach(CommandProcess::awaitListening);
			awaitContent(cache, watcher, "k/a:1 k/b:1");
			assertThat(client.put("k/c", "1")).isGreaterThan(lost);
			awaitContent(cache, watcher, "k/a:1 k/b:1 k/c:1");

			List<String> restore = concat(List.of("backup", "restore", "--revision=" + first),
					flags.toArray(String[]::new));
			run(CommandProcess.command(concat(restore, "--prefix=k/", "--endpoints=" + endpoints.get(0))));
			awaitContent(cache, watcher, "k/a:1");
			Path file = this.directory.resolve("restored.db");
			run(CommandProcess.command(concat(restore, "--output=" + file)));
			restoreWithEtcdutl(file);
		}
		finally {
			s3.resume();
		}
	}

	@Test
	void versioningIsReportedUntilTheBucketHasTheRuleOfTheManual() {
		assertThat(s3.request("PUT", "versioned").exit()).isZero();
		try (S3Client admin = S3Client.builder()
			.endpointOverride(S3Location.parse(s3.location("versioned")).endpoint())
			.forcePathStyle(true)
			.httpClientBuilder(UrlConnectionHttpClient.builder())
			.region(Region.US_EAST_1)
			.credentialsProvider(() -> AwsBasicCredentials.create(S3Process.ACCESS_KEY, S3Process.SECRET_KEY))
			.build()) {
			admin.putBucketVersioning((put) -> put.bucket("versioned")
				.versioningConfiguration((versioning) -> versioning.status("Enabled")));
			assertThat(logOfFirstBackup("versioned/orders/first")).contains("keeps all old versions");
			LifecycleRule rule = LifecycleRule.builder()
				.id("kv-backup")
				.status("Enabled")
				.filter((filter) -> filter.prefix("orders/"))
				.noncurrentVersionExpiration((old) -> old.noncurrentDays(1))
				.expiration((expiration) -> expiration.expiredObjectDeleteMarker(true))
				.abortIncompleteMultipartUpload((upload) -> upload.daysAfterInitiation(1))
				.build();
			admin.putBucketLifecycleConfiguration(
					(put) -> put.bucket("versioned").lifecycleConfiguration((lifecycle) -> lifecycle.rules(rule)));
			assertThat(logOfFirstBackup("versioned/orders/second")).doesNotContain("has versioning");
		}
	}

	private static String logOfFirstBackup(String path) {
		try (CommandProcess server = new CommandProcess(Ports.reserveNetwork() + 1,
				List.of("--backup-location=" + s3.location(path)))) {
			server.start();
			server.awaitLog("Verified the backup");
			return String.join("\n", server.output());
		}
	}

	@Test
	void etcdutlRestoresAnUnpackedSnapshot() throws IOException {
		CommandProcess server = new CommandProcess(Ports.reserveNetwork() + 1,
				List.of("--backup-location=" + s3.location("backups/single")));
		this.members.add(server);
		server.start();
		server.awaitLog("Verified the backup");
		try (BackupStore store = open("backups/single", S3Process.SECRET_KEY);
				InputStream in = requireNonNull(store.get(store.list("")
					.keySet()
					.stream()
					.filter((name) -> name.endsWith(".db.zst"))
					.findAny()
					.orElseThrow()))) {
			Files.copy(in, this.directory.resolve("snapshot.db.zst"));
		}
		run(List.of("zstd", "--decompress", this.directory.resolve("snapshot.db.zst").toString()));
		restoreWithEtcdutl(this.directory.resolve("snapshot.db"));
	}

	private static void awaitArchived(long revision) {
		try (Backups backups = new Backups(location("backups/cluster", S3Process.SECRET_KEY), BackupKeys.NONE,
				BackupProgress.NONE)) {
			await("revision " + revision).until(backups::list,
					(timelines) -> timelines.stream()
						.filter((each) -> each.verified() != null)
						.flatMap((each) -> each.ranges().stream())
						.anyMatch((range) -> range.lastRevision() >= revision));
		}
	}

	private static void awaitContent(KvMirror cache, ChildProcess watcher, String content) {
		await("the cache").until(() -> cache.getAll()
			.stream()
			.map((entry) -> entry.keyText() + ":" + entry.text())
			.collect(Collectors.joining(" ")), content::equals);
		watcher.readUntil("map[" + content + "]");
	}

	private void restoreWithEtcdutl(Path file) {
		run(List.of("etcd/bin/etcdutl", "snapshot", "status", file.toString()));
		run(List.of("etcd/bin/etcdutl", "snapshot", "restore", file.toString(),
				"--data-dir=" + this.directory.resolve("etcd")));
	}

	private static void run(List<String> command) {
		ChildProcess.Result result = CommandLine.run(command, "");
		assertThat(result.exit()).as("%s", result).isZero();
	}

	private static List<String> concat(List<String> first, String... more) {
		return Stream.concat(first.stream(), Stream.of(more)).toList();
	}

	private static BackupStore open(String path, String secret) {
		return location(path, secret).open();
	}

	private static BackupLocation location(String path, String secret) {
		return ((S3Location) BackupLocation.of(s3.location(path))).withCredentials(S3Process.ACCESS_KEY, secret);
	}

}
