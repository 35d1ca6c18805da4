package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The flags that etcd does not have. No server starts. */
class AutopilotFlagsTests {

	private static final String REPLICAS = "c=http://c:2380,1=http://b:2380,a=http://a:2380,c=http://d:2380";

	private static final String AUTOPILOT = "--autopilot --name=a --initial-cluster=" + REPLICAS;

	@TempDir
	private Path directory;

	@Test
	void firstReplicasOfTheListVoteAndAllOfThemAreNeededAtFirst() throws Exception {
		KvServerOptions options = options(AUTOPILOT + " --cluster-size=2", Map.of());
		PeerOptions peers = requireNonNull(options.cluster().peers());
		assertThat(peers.initialMembers()).containsOnlyKeys("c", "1");
		assertThat(requireNonNull(peers.autopilot()).spares()).containsOnlyKeys("a");
		assertThat(peers.startWithMajority()).isFalse();
		assertThat(options.cluster().peerUrls()).containsExactly("http://a:2380");
		assertThat(requireNonNull(options(AUTOPILOT, Map.of()).cluster().peers()).initialMembers()).hasSize(3);
	}

	@Test
	void forcedMemberIsNamedInArgumentsVariablesAndTheFile() throws Exception {
		String cluster = "--name=a --initial-cluster=" + REPLICAS;
		Path file = Files.writeString(this.directory.resolve("etcd.yaml"),
				"force-new-cluster: 1\nautopilot: true\ncluster-size: 3\nname: a\ninitial-cluster: " + REPLICAS);
		assertThat(List.of(options("--force-new-cluster=1 " + AUTOPILOT, Map.of()),
				options(cluster + " --force-new-cluster=1", Map.of("ETCD_AUTOPILOT", "true")),
				options(AUTOPILOT, Map.of("ETCD_FORCE_NEW_CLUSTER", "1")),
				options(cluster, Map.of("ETCD_AUTOPILOT", "true", "ETCD_FORCE_NEW_CLUSTER", "1")),
				options(FileSettings.read(file.toString()))))
			.allSatisfy((options) -> {
				assertThat(requireNonNull(options.cluster().autopilot()).forcedMember()).isEqualTo("1");
				assertThat(requireNonNull(options.cluster().peers()).forceNewCluster()).isFalse();
			});
	}

	@Test
	void withoutAutopilotForcingIsEtcdsBoolean() throws Exception {
		Call call = Call.of(this.directory, "--force-new-cluster=a");
		assertThat(call.code()).isEqualTo(2);
		assertThat(call.err()).startsWith("invalid boolean value \"a\" for -force-new-cluster: parse error\n");
		PeerOptions peers = options("--autopilot=false --force-new-cluster=1", Map.of()).cluster().peers();
		assertThat(requireNonNull(peers).forceNewCluster()).isTrue();
		assertThat(peers.autopilot()).isNull();
	}

	@Test
	void snapshotIsRestoredIntoAMember() throws Exception {
		KvServerOptions options = options(AUTOPILOT + " --restore-from=a.db --restore-bump-revision=7", Map.of());
		assertThat(options.store().restore())
			.isEqualTo(RestoreOptions.builder(Path.of("a.db")).bumpRevision(7).build());
		assertThat(options.cluster().autopilot()).isNotNull();
	}

	@Test
	void secretsProtectHttpUrls() throws Exception {
		String current = "0123456789abcdef".repeat(2);
		String previous = "fedcba9876543210".repeat(2);
		Path file = Files.writeString(this.directory.resolve("etcd.yaml"), """
				listen-peer-urls: http://0.0.0.0:2380
				peer-transport-security: {secret-file: '%s', previous-secret-file: '%s'}
				""".formatted(Files.writeString(this.directory.resolve("current"), current + "\n"),
				Files.writeString(this.directory.resolve("previous"), previous)));
		KvServerOptions options = options(FileSettings.read(file.toString()));
		assertThat(options.cluster().port().unprotectedAddresses()).isEmpty();
		assertThat(requireNonNull(options.cluster().port().tls()).source())
			.isEqualTo(ClusterSecret.of(current).withPrevious(previous));
	}

	@Test
	void usersRequireAProtectedPeerPortOnlyWithAutopilot() throws Exception {
		Path secret = Files.writeString(this.directory.resolve("secret"), "0123456789abcdef".repeat(2));
		assertThat(options(AUTOPILOT, Map.of()).cluster().authAllowed()).isFalse();
		assertThat(options(AUTOPILOT + " --peer-secret-file=" + secret, Map.of()).cluster().authAllowed()).isTrue();
		assertThat(options("--name=a", Map.of()).cluster().authAllowed()).isTrue();
	}

	/** In the arguments, {@code +} stands for valid flags of an autopilot. */
	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--cluster-size=3 | --cluster-size requires --autopilot
			--restore-from=a.db | --restore-from requires --autopilot
			+ --restore-bump-revision=1 | --restore-bump-revision requires --restore-from
			--autopilot=false --force-new-cluster=a | --force-new-cluster with a name requires --autopilot
			--autopilot | --autopilot requires --initial-cluster
			--autopilot --discovery-srv=example.org | --autopilot requires --initial-cluster
			+ --initial-cluster=http://a:2380 | --autopilot requires --initial-cluster
			+ --cluster-size=4 | --cluster-size is 4, but --initial-cluster only has 3
			+ --name=z | if it is only a client, set --cluster-size
			+ --max-learners=0 | --max-learners must be at least 1
			+ --force-new-cluster | as in --force-new-cluster=c
			+ --force-new-cluster=z | as in --force-new-cluster=c
			+ --initial-cluster=a=http://a:1,b=http://a:1 | has duplicate url
			--peer-previous-secret-file=pom.xml | --peer-previous-secret-file requires --peer-secret-file
			--peer-secret-file=missing | --peer-secret-file: open missing: no such file
			--peer-secret-file=src/test/resources/empty | the secret in --peer-secret-file is too weak
			--peer-secret-file=pom.xml --peer-auto-tls | cannot be combined with --peer-auto-tls
			""")
	void contradictionsFailAndNameTheFlag(String arguments, String message) throws IOException {
		Call call = call(arguments.replace("+", AUTOPILOT));
		assertThat(call.code()).isEqualTo(1);
		assertThat(call.end()).contains(message);
	}

	/** The autopilot could replace them before they were imported. */
	@ParameterizedTest
	@CsvSource({ "member", "member-of-etcd" })
	void filesOfAnEtcdAreLeftAlone(String place) throws IOException {
		Path database = Files.createDirectories(this.directory.resolve("data/" + place + "/snap")).resolve("db");
		Files.createFile(database);
		assertThat(call(AUTOPILOT).end()).contains("--autopilot does not import the data of an etcd");
		assertThat(database).exists();
	}

	private Call call(String arguments) throws IOException {
		return Call.of(this.directory,
				(arguments + " --data-dir=" + this.directory.resolve("data")).split(Call.BETWEEN_FLAGS));
	}

	private KvServerOptions options(String arguments, Map<String, String> environment) throws Exception {
		FlagValues values = CommandArguments.parse(List.of(arguments.split(Call.BETWEEN_FLAGS)), environment).values();
		EnvironmentVariables.read(environment, values);
		return options(values);
	}

	private KvServerOptions options(FlagValues values) throws FlagException {
		values.set(EtcdFlag.LOG_OUTPUTS, this.directory.resolve("log").toString());
		LogOutputs.configure(values);
		FlagChecks.check(values, false);
		EtcdDirectories directories = new EtcdDirectories(this.directory, null);
		if (values.bool(EtcdFlag.AUTOPILOT)) {
			AutopilotFlags.prepare(values, directories);
		}
		return ServerOptions.of(values, directories, null);
	}

}
