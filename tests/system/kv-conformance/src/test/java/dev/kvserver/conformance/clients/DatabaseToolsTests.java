package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import dev.kvserver.testing.ChildProcess;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.cluster.ProxiedPostgres;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** etcdctl and etcdutl with two instances of the command that share a PostgreSQL. */
@Tag("database")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DatabaseToolsTests {

	private static final String READY = "ready to serve client requests";

	private final SnapshotTools tools = SnapshotTools.newest();

	private final ProxiedPostgres database = new ProxiedPostgres(0);

	private final ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(2, this.database::newInstance);

	private final String a = this.cluster.member(0).name();

	private final String b = this.cluster.member(1).name();

	@BeforeAll
	void start() {
		this.cluster.startAll();
	}

	@AfterAll
	void stop() {
		this.cluster.close();
		this.database.close();
	}

	@Test
	void instancesAreMembers() {
		await("both URLs").untilAsserted(() -> assertThat(etcdctl(this.a, "member list")).contains(this.a, this.b));
		assertThat(etcdctl(this.a, "endpoint status --cluster")).contains(this.a, this.b);
		assertThat(etcdctl(this.a, "endpoint health --cluster")).contains(this.a + " is healthy",
				this.b + " is healthy");
	}

	@ParameterizedTest
	@ValueSource(strings = { "member add c --peer-urls=http://c:2380",
			"member add c --learner --peer-urls=http://c:2380", "member remove ID",
			"member update ID --peer-urls=http://c:2380", "member promote ID", "move-leader ID" })
	void commandsOfRaftAreRefused(String arguments) {
		// As in etcd, a move to the present leader succeeds, so each member is tried.
		assertThat(etcdctl(this.a, "member list").lines()).anySatisfy((member) -> {
			String id = member.substring(0, member.indexOf(','));
			ChildProcess.Result result = CommandLine.run(command(this.a + "," + this.b, arguments.replace("ID", id)),
					"");
			assertThat(result.exit()).isPositive();
			assertThat(result.errors())
				.contains("the store is in a database, so instances join, leave and lead by themselves");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "lock turn", "elect turn proposal" })
	void aTurnPassesToAClientOfTheOtherInstance(String arguments) {
		Predicate<String> key = (line) -> line.startsWith("turn/");
		try (ChildProcess first = CommandLine.start(command(this.a, arguments))) {
			first.readUntil(key);
			try (ChildProcess second = CommandLine.start(command(this.b, arguments))) {
				await("two keys").until(() -> etcdctl(this.a, "get --prefix turn/").lines().filter(key).count() == 2);
				first.terminate();
				List<String> lines = second.readUntil(key);
				assertThat(etcdctl(this.a, "get --prefix turn/").lines().filter(key))
					.containsExactly(lines.get(lines.size() - 1));
				second.terminate();
			}
		}
	}

	@Test
	void aLoginOnOneInstanceIsValidOnTheOther() {
		etcdctl(this.a, "user add root:password");
		etcdctl(this.b, "auth enable");
		try {
			Call put = Call.of(KVGrpc.getPutMethod(),
					PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("guarded")).build());
			AuthenticateResponse login = (AuthenticateResponse) this.cluster.connection(0)
				.run(Call.of(AuthGrpc.getAuthenticateMethod(),
						AuthenticateRequest.newBuilder().setName("root").setPassword("password").build()))
				.message();
			assertThat(this.cluster.connection(1).with(login.getToken()).run(put).code()).isEqualTo(Status.Code.OK);
			assertThat(this.cluster.connection(0).run(put).code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
		}
		finally {
			etcdctl(this.a, "--user=root:password auth disable");
			etcdctl(this.b, "get guarded");
		}
	}

	@Test
	void snapshotsMoveBetweenDatabasesAndEtcd(@TempDir Path directory) {
		Path ours = directory.resolve("ours.db");
		Path theirs = directory.resolve("theirs.db");
		etcdctl(this.b, "put saved first");
		etcdctl(this.b, "put saved second");
		etcdctl(this.b, "snapshot save " + ours);
		String data = data(this.b);
		try (EtcdProcess etcd = new EtcdProcess(EtcdBinary.reference())) {
			this.tools.restore(ours, etcd.dataDirectory());
			etcd.start();
			assertThat(data("127.0.0.1:" + etcd.port())).isEqualTo(data);
			this.tools.save(etcd.port(), theirs);
		}
		for (Path snapshot : List.of(ours, theirs)) {
			Postgres postgres = this.database.postgres();
			List<String> flags = new ArrayList<>(ProxiedPostgres.flags(postgres.url(postgres.createDatabase())));
			flags.add("--restore-from=" + snapshot);
			try (CommandProcess restored = new CommandProcess(Ports.reserveNetwork() + 1, flags)) {
				restored.start();
				restored.awaitLog(READY);
				assertThat(data(restored.name())).isEqualTo(data);
			}
		}
	}

	@Test
	void historyDoesNotFillTheDefaultQuota() {
		Postgres postgres = this.database.postgres();
		String host = Ports.reserveNetwork() + 1;
		Call put = Call.of(KVGrpc.getPutMethod(),
				PutRequest.newBuilder()
					.setKey(ByteString.copyFromUtf8("large"))
					.setValue(ByteString.copyFrom(new byte[1 << 20]))
					.build());
		try (CommandProcess instance = new CommandProcess(host,
				ProxiedPostgres.flags(postgres.url(postgres.createDatabase())))) {
			instance.start();
			instance.awaitLog(READY);
			try (Connection connection = new Connection(host, instance.port())) {
				for (int i = 0; i < 50; i++) {
					// On a busy machine, writes can be ahead of the compaction.
					await("put " + i).until(() -> connection.run(put).code() == Status.Code.OK);
				}
			}
			assertThat(etcdctl(instance.name(), "alarm list")).isEmpty();
		}
	}

	/** Returns all keys with their values, and the hash of their history. */
	private String data(String endpoint) {
		return etcdctl(endpoint, "get --from-key a") + etcdctl(endpoint, "endpoint hashkv").replace(endpoint, "");
	}

	@Test
	void anInstanceCreatesNoFileAndShowsNoPassword() throws IOException {
		assertThat(this.cluster.member(0).workingDirectory()).isEmptyDirectory();
		assertThat(this.cluster.output()).contains("--database-password=").doesNotContain(DatabaseServer.PASSWORD);
		try (InputStream variables = URI.create("http://" + this.a + "/debug/vars").toURL().openStream()) {
			assertThat(variables).asString(StandardCharsets.UTF_8)
				.contains("cmdline")
				.doesNotContain(DatabaseServer.PASSWORD);
		}
	}

	@Test
	void aDatabaseThatDoesNotSyncIsReported() {
		assertThat(this.cluster.output()).contains("does not sync commits to its disk");
	}

	@Test
	void anotherDriverCanBeAdded(@TempDir Path copy) throws URISyntaxException {
		Path driver = Path
			.of(org.mariadb.jdbc.Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
		String url = "http://" + Ports.reserveNetwork() + "1:2379";
		try (MariaDb mariaDb = MariaDb.create()) {
			List<String> command = new ArrayList<>(List.of("sh", "-c", """
					cp -Rp ../../../modules/server/kv-etcd/target/etcd/* "$0" &&
					cp "$1" "$0/lib/jdbc-driver.jar" && shift &&
					exec "$0/bin/etcd" "$@"
					""", copy.toString(), driver.toString(), "--listen-client-urls=" + url,
					"--advertise-client-urls=" + url, "--log-level=debug"));
			command.addAll(ProxiedPostgres.flags(mariaDb.url(mariaDb.createDatabase())));
			try (ChildProcess instance = CommandLine.start(command)) {
				assertThat(instance.readUntil((line) -> line.contains(READY)))
					.noneMatch((line) -> line.contains(DatabaseServer.PASSWORD));
				assertThat(etcdctl(url, "put a b")).startsWith("OK");
			}
		}
	}

	/** Runs etcdctl, which must succeed, and returns all that it has written. */
	private String etcdctl(String endpoint, String arguments) {
		ChildProcess.Result result = CommandLine.run(command(endpoint, arguments), "");
		assertThat(result.exit()).as("%s: %s", arguments, result).isZero();
		return result.output() + result.errors();
	}

	private List<String> command(String endpoints, String arguments) {
		List<String> command = new ArrayList<>(List.of(this.tools.saving().path().toString(),
				"--endpoints=" + endpoints, "--dial-timeout=30s", "--command-timeout=30s"));
		command.addAll(List.of(arguments.split(" ")));
		return command;
	}

}
