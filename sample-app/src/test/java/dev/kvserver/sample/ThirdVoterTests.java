package dev.kvserver.sample;

import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerTransportAutoConfiguration;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Two replicas follow their warnings until the command can lead their cluster. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("integration")
class ThirdVoterTests {

	private static final String SECRET = "3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTu=";

	private final String network = "127.%d.%d.".formatted(ThreadLocalRandom.current().nextInt(1, 255),
			ThreadLocalRandom.current().nextInt(1, 255));

	private final String two = "app-1=http://%1$s1:2380,app-2=http://%1$s2:2380".formatted(this.network);

	private final String three = this.two + ",voter=http://" + this.network + "3:2380";

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final Map<Integer, ConfigurableApplicationContext> replicas = new HashMap<>();

	private @Nullable Process voter;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterEach
	void close() throws Exception {
		this.replicas.values().forEach(ConfigurableApplicationContext::close);
		killVoter();
	}

	@Test
	void usersBackupsAndCompactionWorkWhileTheCommandLeads(CapturedOutput output) throws Exception {
		Files.createDirectory(this.directory.resolve("backups"));
		Files.writeString(this.directory.resolve("secret"), SECRET);
		Files.writeString(this.directory.resolve("other"), "another key");
		start(1, this.two, "old");
		start(2, this.two, "old");
		await().until(() -> output.getOut().contains("The cluster has two voters"));
		eventually(() -> {
			assertThat(probe(1, "/readyz")).startsWith("200");
			assertThat(probe(1, "/readyz/fault_tolerance")).startsWith("503").contains("has two voters");
		});
		voterWithOtherSettingsIsReported();
		startVoter("second", "--backup-location=" + location("backups"), "--backup-interval=200ms",
				"--auto-compaction-retention=1s", "--auth-token=" + jwt("secret"));
		passwordChangesWithTheSecondReplica();
		voterCompactsAndArchives();
	}

	private void voterWithOtherSettingsIsReported() throws Exception {
		start(2, this.three, "old");
		start(1, this.three, "old");
		// A file is no directory for backups.
		startVoter("first", "--backup-location=" + location("other"), "--auth-token=" + jwt("other"));

		// The voter only leads for a moment, so both are repeated.
		eventually(() -> {
			letVoterLead();
			assertThat(warnings().toString()).contains("[app-1, app-2] and [voter] differ in", "--backup-location",
					"--auto-compaction-retention", "--auth-token)", "The backups of voter have a problem");
		});
		// Only a replica can archive this, so the voter has to give up the leadership.
		eventually(() -> server().store().put("key", ByteString.EMPTY, Duration.ofSeconds(30)));
		long revision = server().status().revision();
		await().until(() -> requireNonNull(server().backupStatus()).archivedRevision() >= revision);
	}

	private void passwordChangesWithTheSecondReplica() {
		eventually(this::letVoterLead);
		start(2, this.three, "new");
		eventually(this::letVoterLead);
		eventually(() -> assertThat(login("old")).startsWith("200"));
		start(1, this.three, "new");
		eventually(() -> {
			assertThat(login("new")).startsWith("200");
			assertThat(login("old")).contains("authentication failed");
			assertThat(warnings()).isEmpty();
			assertThat(post("3:2381/v3/kv/range", "{}")).startsWith("404");
		});
	}

	/** Repeated if the leader changes, since another member could have done the work. */
	private void voterCompactsAndArchives() {
		eventually(() -> {
			long term = server().status().term();
			letVoterLead();
			long revision = server().store().put("key", ByteString.EMPTY, Duration.ofSeconds(30));
			await().until(() -> server().status().compactRevision() >= revision
					&& requireNonNull(server().backupStatus()).archivedRevision() >= revision);
			assertThat(server().admin().backUp()).isGreaterThanOrEqualTo(revision);
			assertThat(server().status().term()).isEqualTo(term);
		});
	}

	private void letVoterLead() throws Exception {
		assertThat(probe(3, "/readyz/fault_tolerance")).startsWith("200");
		long id = server().admin().moveLeader("voter");
		assertThat(server().status().leaderId()).isEqualTo(id);
	}

	private static void eventually(ThrowingRunnable assertion) {
		await().ignoreExceptions().untilAsserted(assertion);
	}

	private KvServer server() {
		return requireNonNull(this.replicas.get(1)).getBean(KvServer.class);
	}

	private List<String> warnings() {
		return requireNonNull(server().cluster()).warnings();
	}

	private String location(String name) {
		return "file:" + this.directory.resolve(name);
	}

	private String jwt(String key) {
		return "jwt,sign-method=HS256,priv-key=" + this.directory.resolve(key);
	}

	private String login(String password) throws Exception {
		return post("1:2379/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"" + password + "\"}");
	}

	private String post(String target, String body) throws Exception {
		return send(target, HttpRequest.newBuilder().POST(BodyPublishers.ofString(body)));
	}

	private String probe(int host, String path) throws Exception {
		return send(host + ":2381" + path, HttpRequest.newBuilder());
	}

	private String send(String target, HttpRequest.Builder request) throws Exception {
		request.uri(URI.create("http://" + this.network + target)).timeout(Duration.ofSeconds(20));
		HttpResponse<String> response = this.http.send(request.build(), BodyHandlers.ofString());
		return response.statusCode() + " " + response.body();
	}

	/** Starts or restarts a replica. */
	private void start(int replica, String members, String password) {
		Optional.ofNullable(this.replicas.remove(replica)).ifPresent(ConfigurableApplicationContext::close);
		String host = this.network + replica;
		String[] arguments = { "--spring.config.name=none", "--kv.server.store.type=auto",
				"--kv.cluster.name=app-" + replica, "--kv.cluster.members=" + members, "--kv.cluster.secret=" + SECRET,
				"--kv.server.store.data-dir=" + this.directory.resolve("app-" + replica),
				"--kv.server.listen.addresses=" + host + ":2379",
				"--kv.server.listen.metrics-addresses=" + host + ":2381", "--kv.server.auth.enabled=true",
				"--kv.server.auth.users.root.password=" + password, "--kv.server.auth.token=" + jwt("secret"),
				"--kv.server.compaction.retention=1s", "--kv.backup.location=" + location("backups"),
				"--kv.backup.interval=200ms" };
		this.replicas.put(replica,
				new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).run(arguments));
	}

	/** Replaces the process of the voter, and its volume. */
	private void startVoter(String volume, String... flags) throws Exception {
		killVoter();
		ProcessBuilder command = new ProcessBuilder("../modules/kv-etcd/target/etcd/bin/etcd", "--autopilot", "--voter",
				"--name=voter", "--initial-cluster=" + this.three, "--data-dir=" + this.directory.resolve(volume),
				"--peer-secret-file=" + this.directory.resolve("secret"),
				"--listen-peer-urls=http://" + this.network + "3:2380",
				"--listen-metrics-urls=http://" + this.network + "3:2381");
		command.command().addAll(List.of(flags));
		command.environment().put("JAVA_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1");
		this.voter = command.redirectErrorStream(true)
			.redirectOutput(new File("target/" + volume + "-voter.log"))
			.start();
	}

	private void killVoter() throws InterruptedException {
		if (this.voter != null) {
			this.voter.destroyForcibly().waitFor();
		}
	}

	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvServerTransportAutoConfiguration.class })
	static class Application {

	}

}
