package dev.kvserver.spring.boot.server.internal.actuator;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.server.KvAdmin;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvMember;
import io.grpc.Status;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Maintenance of a single server through the {@link KvServer} bean. */
@ExtendWith(OutputCaptureExtension.class)
class MaintenanceTests {

	private static final String ID = "8e9e05c52164694d";

	@Test
	@Tag("integration")
	void operationsNeedNeitherAPortNorALogin(CapturedOutput output, @TempDir Path backups) throws Exception {
		Files.createDirectory(backups.resolve("timelines"));
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.SERVLET)
			.bannerMode(Banner.Mode.OFF)
			.run("--server.port=0", "--server.address=127.0.0.1", "--kv.server.listen.enabled=false",
					"--kv.server.store.type=memory", "--kv.server.name=one", "--kv.server.auth.enabled=true",
					"--kv.server.auth.users.root.roles=root", "--kv.server.auth.bcrypt-cost=4",
					"--kv.backup.location=file:" + backups, "--management.endpoints.web.exposure.include=kv",
					"--spring.grpc.server.enabled=false", "--logging.level.dev.kvserver.server.KvAdmin=info")) {
			KvServer server = context.getBean(KvServer.class);
			KvAdmin admin = server.admin();
			server.store().put("a", ByteString.EMPTY, Duration.ofMinutes(1));
			long last = server.store().put("a", ByteString.EMPTY, Duration.ofMinutes(1));
			assertThat(admin.members()).singleElement().returns("one", KvMember::name).returns(true, KvMember::leader);
			admin.compact(last - 1);
			assertThat(admin.compact()).isEqualTo(last);
			assertThat(Long.toHexString(admin.defragment("one"))).isEqualTo(ID);
			assertThat(Long.toHexString(admin.moveLeader(ID))).isEqualTo(ID);
			assertThat(admin.disarm()).isEmpty();
			assertThat(admin.backUp()).isEqualTo(last);
			assertThat(report(context)).contains("\"backup\":{\"location\":\"file:",
					"\"archivedRevision\":" + last + ",\"unarchived\":");
			assertRefusals(admin);
			server.close();
			assertFails(admin::disarm, "server stopped");
		}
		assertThat(output).contains("The operation 'defragment one' is done",
				"The operation 'remove a\\x0ab' has failed: etcdserver: member not found");
	}

	@Test
	void aBackupIsRefusedWithoutALocation() {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			assertThatExceptionOfType(KvException.class).isThrownBy(server.admin()::backUp)
				.withMessageContaining("Set 'kv.backup.location'")
				.returns(Status.Code.FAILED_PRECONDITION, KvException::code);
		}
	}

	private static void assertRefusals(KvAdmin admin) {
		assertFails(() -> admin.compact(Long.MAX_VALUE), "mvcc: required revision is a future revision");
		assertFails(() -> admin.remove("a\nb"), "member not found");
		assertFails(() -> admin.defragment(""), "member not found");
		assertFails(() -> admin.promote("one"), "can only promote a learner member");
		assertFails(() -> admin.remove("one"), "re-configuration failed due to not enough started members");
	}

	private static void assertFails(ThrowingCallable operation, String text) {
		assertThatExceptionOfType(KvException.class).isThrownBy(operation).withMessage("etcdserver: " + text);
	}

	private static String report(ConfigurableApplicationContext context) throws Exception {
		String port = context.getEnvironment().getRequiredProperty("local.server.port");
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/kv")).build();
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
