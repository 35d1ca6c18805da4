package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Checks the output of applications that fail to start: a suggested action, and no stack
 * trace.
 */
@ExtendWith(OutputCaptureExtension.class)
class FailureAnalysisTests {

	@Test
	void portInUseIsReportedWithThePropertyToChange(CapturedOutput output) throws IOException {
		try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			String address = "kv.server.listen.addresses=127.0.0.1:" + taken.getLocalPort();
			assertThatItDoesNotStart(address);
			assertThat(output).contains("APPLICATION FAILED TO START")
				.contains("127.0.0.1:" + taken.getLocalPort())
				.contains("Address already in use")
				.containsPattern("Action:\\s+Set 'kv.server.listen.addresses' to another port")
				.containsSubsequence("'localhost:0'", "set 'kv.server.listen.enabled=false'",
						"set 'kv.server.mode=external'")
				.doesNotContain("\tat ");
			try (ConfigurableApplicationContext otherPort = start("kv.server.listen.addresses=localhost:0");
					ConfigurableApplicationContext noPort = start(address, "kv.server.listen.enabled=false")) {
				assertThat(portOf(otherPort)).isPositive();
				assertThat(noPort.getBean(KvServer.class).status().revision()).isPositive();
			}
		}
	}

	@Test
	void addressOfAnotherMachineIsReported(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.listen.addresses=192.0.2.1:0");
		assertThat(output).contains("192.0.2.1").contains("to an address of this machine").doesNotContain("\tat ");
	}

	@Test
	void databaseWithoutItsStarterIsReported(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.store.type=jdbc");
		assertThatItDoesNotStart("kv.server.store.jdbc.url=jdbc:postgresql://db/shop");
		assertThat(output).contains("Add the dependency 'dev.kvserver:kv-spring-boot-starter-jdbc'")
			.doesNotContain("\tat ");
	}

	@Test
	void invalidValueIsReportedWithItsProperty(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.grpc.max-txn-ops=0");
		assertThat(output).contains("Invalid value '0' for configuration property 'kv.server.grpc.max-txn-ops'")
			.contains("above 0")
			.doesNotContain("\tat ");
	}

	@ParameterizedTest
	@ValueSource(strings = { "deny[0]", "deny" })
	void valueInPlaceOfAGroupIsReportedWithAPropertyOfThatGroup(String name, CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.interceptors." + name + "=etcdserverpb.KV/Put");
		assertThat(output).contains("the nearest is 'kv.server.interceptors.deny.methods'");
	}

	@Test
	void refusedSecretIsNotLogged(CapturedOutput output) {
		assertThatItDoesNotStart("kv.cluster.secret=hunter${two}");
		assertThat(output).contains("'kv.cluster.secret' has a placeholder without a value")
			.doesNotContain("hunter", "'two'", "\tat ");
	}

	@Test
	void unknownPropertyIsReportedWithTheNearestOne(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.store.data-dri=secret", "kv.client.request-time=1s");
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("There is no property 'kv.server.store.data-dri'")
			.contains("the nearest is 'kv.server.store.data-dir'")
			.contains("the nearest is 'kv.client.request-timeout'")
			.doesNotContain("secret")
			.doesNotContain("\tat ");
	}

	@Test
	void tokensWithoutAKeyAreReportedWithTheProperty(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.auth.token=jwt");
		assertThat(output).contains("Invalid value 'jwt' for configuration property 'kv.server.auth.token'")
			.contains("auth.token sign-method")
			.doesNotContain("\tat ");
	}

	@Test
	void valueOfAnotherTypeIsReportedWithItsProperty(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.grpc.transport=pigeon");
		assertThat(output).contains("Property: kv.server.grpc.transport").contains("auto").doesNotContain("\tat ");
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.listen.enabled=true", "kv.server.listen.enabled=false",
			"spring.config.import=optional:kv:" })
	void unknownModeIsReportedWithTheModes(String property, CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.mode=auto", property);
		assertThat(output)
			.containsSubsequence("APPLICATION FAILED TO START", "'kv.server.mode' is 'auto'", "Action:", "'embedded'",
					"'standalone'", "'external'")
			.doesNotContain("\tat ");
	}

	@Test
	void attemptToDisableTheServerLeadsToTheMode(CapturedOutput output) {
		assertThatItDoesNotStart("kv.server.enabled=false");
		assertThat(output).contains("APPLICATION FAILED TO START", "the nearest is 'kv.server.mode'");
	}

	@Test
	@Tag("integration")
	void secondInstanceCanFollowTheAdviceForThePortInUse(CapturedOutput output) {
		String client = "spring.main.sources=" + WithClient.class.getName();
		String secret = "kv.encryption.secret=" + "0123456789abcdef".repeat(3);
		try (ConfigurableApplicationContext first = start(client, secret, "kv.server.mode=standalone")) {
			String address = "127.0.0.1:" + first.getBean(KvServer.class).port();
			String listen = "kv.server.listen.addresses=" + address;
			assertThatItDoesNotStart(client, listen);
			assertThat(output).containsSubsequence("Description:", address, "Action:", "'kv.server.mode=external'",
					"'kv.client.endpoints'", "'kv.encryption.secret'");
			try (ConfigurableApplicationContext second = start(client, listen, "kv.server.mode=external",
					"kv.client.endpoints=" + address, secret, "kv.client.request-timeout=1m")) {
				encrypted(first).put("a", "private");
				assertThat(encrypted(second).get("a")).isEqualTo("private");
			}
		}
	}

	private static KvValues<String> encrypted(ConfigurableApplicationContext context) {
		return KvValues.of(context.getBean(KvClient.class), "cards/", KvCodec.text()).encrypted();
	}

	@Test
	void clusterWithoutItsLibraryIsReportedWithTheDependency(CapturedOutput output, @TempDir Path directory) {
		assertThatItDoesNotStart("kv.server.name=a", "kv.server.store.data-dir=" + directory,
				"kv.cluster.members=a=http://localhost:2380,b=http://b:2380");
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("Add the dependency 'dev.kvserver:kv-server-raft'")
			.doesNotContain("\tat ");
	}

	@Test
	void weakSecretIsReportedWithoutItsValue(CapturedOutput output) {
		assertThatItDoesNotStart("kv.cluster.secret=hunter2");
		assertThat(output).contains("APPLICATION FAILED TO START", "'kv.cluster.secret' is too weak", "openssl rand")
			.doesNotContain("hunter2", "\tat ");
	}

	@Test
	void nameInUseIsReportedWithThePropertyToChange(CapturedOutput output) {
		String name = "kv.server.in-process.name=" + FailureAnalysisTests.class.getName();
		try (ConfigurableApplicationContext first = start("kv.server.in-process.enabled=true", name)) {
			assertThat(first.isRunning()).isTrue();
			assertThatItDoesNotStart("kv.server.in-process.enabled=true", name);
		}
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("'" + FailureAnalysisTests.class.getName() + "' is in use")
			.contains("Set 'kv.server.in-process.name' to another name")
			.doesNotContain("\tat ");
	}

	@Test
	void directoryThatIsAFileIsReported(CapturedOutput output, @TempDir Path directory) throws IOException {
		Path file = Files.createFile(directory.resolve("file"));
		assertThatItDoesNotStart("kv.server.store.data-dir=" + file);
		assertThat(output).contains(file.toString()).contains("set 'kv.server.store.data-dir'").doesNotContain("\tat ");
	}

	@Test
	void directoryInUseIsReportedAndTheOtherServerContinues(CapturedOutput output, @TempDir Path directory) {
		try (ConfigurableApplicationContext first = start("kv.server.store.data-dir=" + directory)) {
			assertThatItDoesNotStart("kv.server.store.data-dir=" + directory);
			assertThat(output).contains(directory.toString(), "one server at a time")
				.contains("'kv.server.mode=external'", "'kv.client.endpoints'", "'kv.encryption.secret'")
				.doesNotContain("\tat ");
			try (GrpcClient client = new GrpcClient(portOf(first))) {
				client.put("key", "value");
				assertThat(client.get("key")).isEqualTo("value");
			}
		}
	}

	@Test
	void fileThatCannotBeRestoredIsReported(CapturedOutput output, @TempDir Path directory) throws IOException {
		Path file = Files.writeString(directory.resolve("notes.txt"), "no database");
		assertThatItDoesNotStart("kv.server.store.data-dir=" + directory.resolve("data"),
				"kv.server.store.restore-from=" + file);
		assertThat(output).contains("cannot restore its data")
			.contains(file.toString())
			.contains("Set 'kv.server.store.restore-from' to a snapshot")
			.doesNotContain("\tat ");
		assertThat(directory.resolve("data")).doesNotExist();
	}

	@Test
	void failedStartReleasesTheDirectory(@TempDir Path directory) throws IOException {
		try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			assertThatItDoesNotStart("kv.server.listen.addresses=127.0.0.1:" + taken.getLocalPort(),
					"kv.server.store.data-dir=" + directory);
		}
		start("kv.server.store.data-dir=" + directory).close();
	}

	@Test
	void directoryOfAnEtcdIsReportedWithTheWayToImportIt(CapturedOutput output, @TempDir Path directory)
			throws IOException {
		Files.createDirectory(directory.resolve("member"));
		assertThatItDoesNotStart("kv.server.store.data-dir=" + directory);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains(directory + " belongs to etcd")
			.contains("Use 'kv.server.store.restore-from' to import the data of an etcd")
			.doesNotContain("\tat ");
		assertThat(directory.toFile().list()).contains("member").doesNotContain("meta");
	}

	@Test
	void directoryOfANewerFormatIsReported(CapturedOutput output, @TempDir Path directory) throws IOException {
		String lines = "kv-server data directory\nlevel 99\nwriter 9.1.0\n";
		CRC32C check = new CRC32C();
		check.update(lines.getBytes(StandardCharsets.ISO_8859_1));
		Files.writeString(directory.resolve("meta"), lines + "crc32c %08x\n".formatted(check.getValue()));
		assertThatItDoesNotStart("kv.server.store.data-dir=" + directory);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains(directory + " has format level 99")
			.contains(Build.CURRENT + " is too old", "The data is intact. Run KV Server 9.1.0")
			.doesNotContain("\tat ");
	}

	@Test
	void logOfAnotherServerIsReported(CapturedOutput output, @TempDir Path directory) {
		String log = "kv.server.store.wal-dir=" + directory.resolve("log");
		try (ConfigurableApplicationContext one = start("kv.server.store.data-dir=" + directory.resolve("one"), log);
				GrpcClient client = new GrpcClient(portOf(one))) {
			client.put("key", "value");
		}
		assertThatItDoesNotStart("kv.server.store.data-dir=" + directory.resolve("other"), log);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains(directory.resolve("log") + " contains a log")
			.contains("that does not belong to the data directory")
			.contains("'kv.server.store.wal-dir'")
			.doesNotContain("\tat ");
		try (ConfigurableApplicationContext one = start("kv.server.store.data-dir=" + directory.resolve("one"), log);
				GrpcClient client = new GrpcClient(portOf(one))) {
			assertThat(client.get("key")).isEqualTo("value");
		}
	}

	@Test
	@Tag("integration")
	void nativeLibraryThatCannotBeUnpackedIsReported(@TempDir Path directory) throws Exception {
		// A library that was loaded before cannot be unloaded, so this needs another JVM.
		String output = failInAnotherJvm(directory, directory.resolve("absent"), "127.0.0.1:0");
		assertThat(output).contains("Could not load the classes of the server: ")
			.contains("APPLICATION FAILED TO START")
			.contains("RocksDB's native library could not be loaded on " + System.getProperty("os.name"))
			.contains("the package libstdc++", "a JDK for x64")
			.contains("Set the environment variable 'ROCKSDB_SHAREDLIB_DIR'")
			.doesNotContain("Fix the directory")
			.doesNotContain("\tat ");
	}

	@Test
	@Tag("integration")
	void classesAreLoadedBeforeTheServerIsOpened(@TempDir Path directory) throws Exception {
		String output = failInAnotherJvm(directory, directory, "192.0.2.1:0");
		assertThat(output).containsSubsequence("Loaded the classes of the server", "APPLICATION FAILED TO START",
				"192.0.2.1");
	}

	/** Returns the output of an application that cannot start. */
	private static String failInAnotherJvm(Path directory, Path libraries, String address) {
		return ChildProcess
			.java(Application.class, "-Djava.library.path=" + directory, "-Dspring.docker.compose.enabled=false",
					"-Dspring.devtools.restart.enabled=false", "-XX:ActiveProcessorCount=2", "-XX:TieredStopAtLevel=1")
			.arguments("--kv.server.listen.addresses=" + address,
					"--kv.server.store.data-dir=" + directory.resolve("data"),
					"--logging.level.dev.kvserver.spring.boot=debug")
			.variables(Map.of("ROCKSDB_SHAREDLIB_DIR", libraries.toString()))
			.run()
			.expect(1);
	}

	private static void assertThatItDoesNotStart(String... properties) {
		assertThatException().isThrownBy(() -> start(properties).close());
	}

	private static int portOf(ConfigurableApplicationContext context) {
		return context.getEnvironment().getRequiredProperty("local.kv.server.port", Integer.class);
	}

	private static ConfigurableApplicationContext start(String... properties) {
		List<String> arguments = new ArrayList<>(List.of("--kv.server.listen.addresses=127.0.0.1:0"));
		for (String property : properties) {
			arguments.removeIf((argument) -> argument.startsWith("--" + property.substring(0, property.indexOf('='))));
			arguments.add("--" + property);
		}
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.logStartupInfo(false)
			.run(arguments.toArray(String[]::new));
	}

	@ImportAutoConfiguration(KvClientAutoConfiguration.class)
	static class WithClient {

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ KvPropertiesAutoConfiguration.class, KvServerAutoConfiguration.class,
			KvClientPortAutoConfiguration.class })
	static class Application {

		public static void main(String[] arguments) {
			new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).run(arguments);
		}

	}

}
