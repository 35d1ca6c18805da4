package dev.kvserver.spring.boot.server.internal.actuator;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** The endpoint {@code kvadmin} of a single server. */
@ExtendWith(OutputCaptureExtension.class)
class KvAdminWebEndpointTests {

	private static final String ID = "8e9e05c52164694d";

	private final HttpClient http = HttpClient.newHttpClient();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerEndpointAutoConfiguration.class))
		.withBean(KvServer.class, () -> KvServer.open(KvServerOptions.builder().build()));

	private String url = "";

	@Test
	void exposingAllEndpointsDoesNotOpenIt() {
		ApplicationContextRunner all = this.runner.withPropertyValues("management.endpoints.web.exposure.include=*",
				"management.endpoint.kv.access=UNRESTRICTED");
		all.run((context) -> assertThat(context).doesNotHaveBean(KvAdminWebEndpoint.class));
		all.withPropertyValues("management.endpoint.kvadmin.access=READ_ONLY")
			.run((context) -> assertThat(context).hasSingleBean(KvAdminWebEndpoint.class));
	}

	@Test
	void theDocumentedPropertiesOpenIt() throws IOException {
		String[] properties = Files.readAllLines(Path.of("../docs/operate/server.md"))
			.stream()
			.filter((line) -> line.startsWith("management."))
			.toArray(String[]::new);
		this.runner.withPropertyValues(properties)
			.withInitializer(
					(context) -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
			.run((context) -> assertThat(context).hasSingleBean(KvAdminWebEndpoint.class));
	}

	@Test
	@Tag("integration")
	void operationsNeedNeitherAPortNorALogin(CapturedOutput output, @TempDir Path backups) throws Exception {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.SERVLET)
			.bannerMode(Banner.Mode.OFF)
			.run("--server.port=0", "--server.address=127.0.0.1", "--kv.server.listen.enabled=false",
					"--kv.server.store.type=memory", "--kv.server.name=one", "--kv.server.auth.enabled=true",
					"--kv.server.auth.users.root.roles=root", "--kv.server.auth.bcrypt-cost=4",
					"--kv.backup.location=file:" + backups, "--management.endpoints.web.exposure.include=kv,kvadmin",
					"--management.endpoint.kvadmin.access=unrestricted", "--spring.grpc.server.enabled=false",
					"--logging.level.dev.kvserver.server.KvAdmin=info")) {
			this.url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port")
					+ "/actuator/kvadmin";
			KvServer server = context.getBean(KvServer.class);
			server.store().put("a", ByteString.EMPTY, Duration.ofMinutes(1));
			server.store().put("a", ByteString.EMPTY, Duration.ofMinutes(1));
			assertThat(send(HttpRequest.newBuilder(URI.create(this.url))))
				.startsWith("200 {\"members\":[{\"id\":\"" + ID + "\",\"name\":\"one\",\"leader\":true");
			assertCompactionNeedsARevision();
			assertThat(post("compact", "{\"revision\":2}")).isEqualTo("200 {\"compacted\":2}");
			assertThat(post("compact", "{\"revision\":3}")).isEqualTo("200 {\"compacted\":3}");
			assertThat(post("defragment", "{\"member\":\"one\"}")).isEqualTo("200 {\"defragmented\":\"" + ID + "\"}");
			assertThat(post("move-leader", "{\"member\":\"" + ID + "\"}")).isEqualTo("200 {\"leader\":\"" + ID + "\"}");
			assertThat(post("disarm", "")).isEqualTo("200 {\"disarmed\":[]}");
			assertThat(post("backup", "")).isEqualTo("200 {\"archivedRevision\":3}");
			assertThat(send(HttpRequest.newBuilder(URI.create(this.url.replace("kvadmin", "kv")))))
				.contains("\"backup\":{\"location\":\"file:", "\"archivedRevision\":3,\"unarchived\":");
			assertRefusals();
			server.close();
			assertThat(post("disarm", "")).isEqualTo("503 {\"error\":\"etcdserver: server stopped\"}");
		}
		assertThat(output).contains("The operation 'defragment one' is done",
				"The operation 'remove a?b' has failed: etcdserver: member not found");
	}

	@Test
	void aBackupIsRefusedWithoutALocation() {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			WebEndpointResponse<?> response = new KvAdminWebEndpoint(server, () -> {
			}).run("backup", null, null);
			assertThat(response.getStatus()).isEqualTo(400);
			assertThat(String.valueOf(response.getBody())).contains("Set 'kv.backup.location'");
		}
	}

	private void assertCompactionNeedsARevision() throws Exception {
		for (String body : new String[] { "", "{}", "{\"rev\":2}", "{\"revision\":\"\"}", "{\"revision\":null}" }) {
			assertThat(post("compact", body)).as(body)
				.isEqualTo("400 {\"error\":\"Set 'revision' to the oldest revision to keep\"}");
		}
	}

	private void assertRefusals() throws Exception {
		assertThat(post("compact", "{\"revision\":9}"))
			.isEqualTo(refusal("mvcc: required revision is a future revision"));
		assertThat(post("compact", "{\"revision\":\"x\"}")).startsWith("400");
		assertThat(post("remove", "{\"member\":\"a\\nb\"}")).isEqualTo(refusal("member not found"));
		assertThat(post("defragment", "{}")).isEqualTo(refusal("member not found"));
		assertThat(post("promote", "{\"member\":\"one\"}")).isEqualTo(refusal("can only promote a learner member"));
		assertThat(post("remove", "{\"member\":\"one\"}"))
			.isEqualTo(refusal("re-configuration failed due to not enough started members"));
		assertThat(post("add", "{}")).startsWith("404");
	}

	private static String refusal(String text) {
		return "400 {\"error\":\"etcdserver: " + text + "\"}";
	}

	private String post(String operation, String body) throws Exception {
		return send(HttpRequest.newBuilder(URI.create(this.url + "/" + operation))
			.header("Content-Type", "application/json")
			.POST(HttpRequest.BodyPublishers.ofString(body)));
	}

	private String send(HttpRequest.Builder request) throws Exception {
		HttpResponse<String> response = this.http.send(request.build(), HttpResponse.BodyHandlers.ofString());
		return response.statusCode() + " " + response.body();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
