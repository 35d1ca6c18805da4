package dev.kvserver.spring.boot.internal.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.MetricFamily;
import dev.kvserver.spring.boot.internal.connection.RemoteServer;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultBootstrapServer;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Imports without a server, and from the embedded server. */
@ExtendWith(OutputCaptureExtension.class)
class KvConfigFailureTests {

	private static final String IMPORT = "spring.config.import=kv:";

	private static final String OPTIONAL = "spring.config.import=optional:kv:";

	/** No server listens on port 1. */
	private static final List<String> WITHOUT_SERVER = List.of("kv.server.mode=external",
			"kv.client.endpoints=127.0.0.1:1", "kv.client.request-timeout=200ms");

	private static void assertThatItDoesNotStart(String... properties) {
		assertThatException().isThrownBy(() -> ImportingApplication.run(properties).close());
	}

	private static String[] withoutServer(String... more) {
		return Stream.concat(WITHOUT_SERVER.stream(), Arrays.stream(more)).toArray(String[]::new);
	}

	@Test
	void unavailableServerFailsTheStart(CapturedOutput output) {
		assertThatItDoesNotStart(withoutServer(IMPORT));
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("The KV server at 127.0.0.1:1 does not respond")
			.contains("Check 'kv.client.endpoints', or use 'optional:kv:'")
			.doesNotContain("\tat ");
	}

	@Test
	void optionalImportStartsWithoutTheServerAndLogsAWarning(CapturedOutput output) {
		ImportingApplication.run(withoutServer(OPTIONAL)).close();
		ImportingApplication.run(withoutServer(IMPORT, "spring.config.on-not-found=ignore")).close();
		assertThat(output.getOut().lines().filter((line) -> line.contains("No configuration is imported from 'kv:'")))
			.hasSize(2);
	}

	@Test
	void wrongPasswordFailsEvenAnOptionalImport(CapturedOutput output) {
		try (RemoteServer server = new RemoteServer(null)) {
			enableAuth(server);
			assertThatItDoesNotStart(OPTIONAL, "kv.server.mode=external", "kv.client.endpoints=" + server.endpoint(),
					"kv.client.username=root", "kv.client.password=wrong");
		}
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("authentication failed")
			.contains("Check 'kv.client.username' and 'kv.client.password'")
			.doesNotContain("\tat ");
	}

	@Test
	void documentThatCannotBeReadIsNotPrinted(CapturedOutput output) {
		try (RemoteServer server = new RemoteServer(null)) {
			server.server()
				.store()
				.put("config/orders/data", ByteString.copyFromUtf8("a: 1\npassword: *hunter2"), Duration.ofSeconds(30));
			assertThatItDoesNotStart(IMPORT, "kv.config.format=yaml", "kv.server.mode=external",
					"kv.client.endpoints=" + server.endpoint());
		}
		assertThat(output).contains("The key 'config/orders/data' cannot be read")
			.contains("line 2, column 11")
			.contains("--kv.config.enabled=false")
			.doesNotContain("hunter2");
	}

	private static void enableAuth(RemoteServer server) {
		ManagedChannel channel = NettyChannelBuilder.forTarget(server.endpoint()).usePlaintext().build();
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		channel.shutdownNow();
	}

	@Test
	void importFromAnInMemoryServerFailsTheStart(CapturedOutput output) {
		assertThatItDoesNotStart(IMPORT);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("keeps its data in memory, so there is nothing to import")
			.contains("Set 'kv.server.store.data-dir'")
			.doesNotContain("\tat ");
	}

	@Test
	void optionalImportFollowsAnInMemoryServer(CapturedOutput output) throws InterruptedException {
		try (ConfigurableApplicationContext context = ImportingApplication.run(OPTIONAL)) {
			context.getBean(KvClient.class).put("config/orders/a", "1");
			assertThat(context.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
		}
		assertThat(output).doesNotContain("No configuration is imported");
	}

	@Test
	void serverWithADirectoryIsOpenedOnceAndUsedByTheApplication(@TempDir Path directory) throws InterruptedException {
		String[] properties = { IMPORT, "kv.server.store.data-dir=" + directory };
		try (ConfigurableApplicationContext first = ImportingApplication.run(properties)) {
			first.getBean(KvClient.class).put("config/orders/a", "1");
		}
		try (ConfigurableApplicationContext second = ImportingApplication.run(properties)) {
			assertThat(second.getEnvironment().getProperty("a")).isEqualTo("1");
			assertThat(second.getBean(KvStore.class)).isSameAs(second.getBean(DefaultBootstrapServer.class).store());
			second.getBean(KvClient.class).put("config/orders/a", "2");
			assertThat(second.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
		}
	}

	@Test
	void serverIsReopenedIfACustomizerChangesItsOptions(@TempDir Path directory) throws InterruptedException {
		String[] properties = { IMPORT, "kv.server.store.data-dir=" + directory,
				"spring.main.sources=" + Customized.class.getName() };
		try (ConfigurableApplicationContext context = ImportingApplication.run(properties)) {
			assertThat(context.getBean(KvServerOptions.class).name()).isEqualTo("customized");
			context.getBean(KvClient.class).put("config/orders/a", "2");
			assertThat(context.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { Object.class, Customized.class, OwnFactory.class })
	void snapshotIsRestoredOnceAndImported(Class<?> source, @TempDir Path directory) throws IOException {
		try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT,
				"kv.server.store.data-dir=" + directory.resolve("data"),
				"kv.server.store.restore-from=" + snapshot(directory), "spring.main.sources=" + source.getName())) {
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
			assertThat(context.getBean(KvClient.class).get("config/orders/a")).isNotNull();
		}
	}

	@Test
	void snapshotOfAProfileIsRestoredAfterTheImport(@TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"), IMPORT);
		Files.writeString(directory.resolve("application-prod.properties"), "kv.server.store.restore-from=${snapshot}");
		try (ConfigurableApplicationContext context = ImportingApplication.run(
				"spring.config.location=file:" + directory + "/", "spring.profiles.active=prod",
				"snapshot=" + snapshot(directory), "kv.server.store.data-dir=" + directory.resolve("data"))) {
			await().until(() -> "1".equals(context.getEnvironment().getProperty("a")));
		}
	}

	private static Path snapshot(Path directory) throws IOException {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			server.store().put("config/orders/a", ByteString.copyFromUtf8("1"), Duration.ofSeconds(30));
			server.saveSnapshot(directory.resolve("backup.db"));
			return directory.resolve("backup.db");
		}
	}

	/** Spring Boot reads the file of a profile after the import. */
	@ParameterizedTest
	@ValueSource(strings = { "", "kv.server.auth.enabled=false",
			"kv.server.auth.enabled=true\nkv.server.auth.users.root.password=change-me",
			"kv.server.auth.enabled=true\nkv.server.auth.users.root.password=${secret}" })
	void importLeavesTheUsersOfAProfileAlone(String withoutProfile, @TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"), IMPORT + "\n" + withoutProfile);
		Files.writeString(directory.resolve("application-prod.properties"), """
				secret=hunter2
				kv.server.auth.enabled=true
				kv.server.auth.users.root.password=${secret}
				""");
		String[] properties = { "spring.config.location=file:" + directory + "/", "spring.profiles.active=prod",
				"kv.server.store.data-dir=" + directory.resolve("data"), "kv.server.auth.bcrypt-cost=4" };

		double revision = authRevision(properties);

		assertThat(revision).isGreaterThan(1);
		assertThat(authRevision(properties)).isEqualTo(revision);
	}

	private static double authRevision(String... properties) {
		try (ConfigurableApplicationContext context = ImportingApplication.run(properties)) {
			MetricFamily metric = context.getBean(KvServer.class).metric("etcd_debugging_auth_revision");
			return requireNonNull(metric).samples().get(0).value();
		}
	}

	@Test
	void failedStartReleasesTheDirectory(@TempDir Path directory) {
		String data = "kv.server.store.data-dir=" + directory;
		assertThatItDoesNotStart("spring.config.import=file:" + directory + "/missing.properties,kv:", data);
		assertThatItDoesNotStart(IMPORT, data, "spring.main.sources=java.util.missing");
		ImportingApplication.run(IMPORT, data).close();
	}

	/** It would belong to a single server, also after the property was corrected. */
	@Test
	void unknownPropertyFailsTheStartBeforeTheDirectoryIsUsed(@TempDir Path directory, CapturedOutput output) {
		assertThatItDoesNotStart(IMPORT, "kv.server.store.data-dir=" + directory,
				"kv.server.cluster.members=a=http://a:2380");
		assertThat(output).contains("APPLICATION FAILED TO START", "the nearest is 'kv.cluster.members'");
		assertThat(directory).isEmptyDirectory();
	}

	/** Cannot use the server of the import, like the factory for the developer tools. */
	static class OwnFactory implements KvServerFactory {

		@Override
		public KvServer open(KvServerOptions options) {
			return KvServer.open(options);
		}

	}

	/** Changes the options of the server. */
	static class Customized implements KvServerOptionsCustomizer {

		@Override
		public void customize(KvServerOptions.Builder options) {
			options.name("customized");
		}

	}

}
