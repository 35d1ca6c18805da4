package dev.kvserver.spring.boot.server.properties;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.v2.internal.KvV2Api;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class V2PropertiesTests {

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ApplicationContextRunner disabled = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=localhost:0");

	private final ApplicationContextRunner enabled = this.disabled.withPropertyValues("kv.server.v2.enabled=true");

	@Test
	void isOffByDefault() {
		this.disabled.run((context) -> assertThat(put(context.getBean(KvServer.class))).isEqualTo(404));
		assertThat(new V2Properties().getPrefix()).isEqualTo(KvV2Api.DEFAULT_PREFIX);
	}

	@Test
	void storesBelowThePrefixAlsoAfterARestartOfTheContext() {
		this.enabled.withPropertyValues("kv.server.v2.prefix=old/").run((context) -> {
			KvServer server = context.getBean(KvServer.class);
			context.stop();
			context.start();
			assertThat(put(server)).isEqualTo(201);
			assertThat(server.store().get("old/a", Duration.ofMinutes(1))).isEqualTo(ByteString.copyFromUtf8("1"));
		});
	}

	@Test
	void needsNoGateway() {
		this.enabled.withPropertyValues("kv.server.http.gateway=false")
			.run((context) -> assertThat(put(context.getBean(KvServer.class))).isEqualTo(201));
	}

	@Test
	void mistakesFailTheStart() {
		assertFails(this.enabled.withPropertyValues("kv.server.v2.prefix=old"), "kv.server.v2.prefix", "slash");
		assertFails(this.enabled.withPropertyValues("kv.server.http.enabled=false"), "kv.server.http.enabled");
		assertFails(this.enabled.withClassLoader(new FilteredClassLoader(KvV2Api.class)), "dev.kvserver:kv-v2");
	}

	private static void assertFails(ApplicationContextRunner runner, String... texts) {
		runner.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContainingAll(texts));
	}

	private static int put(KvServer server) throws Exception {
		URI uri = URI.create("http://localhost:" + server.port() + "/v2/keys/a?value=1");
		return HTTP
			.send(HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.noBody()).build(),
					BodyHandlers.discarding())
			.statusCode();
	}

}
