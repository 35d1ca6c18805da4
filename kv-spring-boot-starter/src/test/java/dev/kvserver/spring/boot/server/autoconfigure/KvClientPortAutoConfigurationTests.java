package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvServerDrainLifecycle;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvServerStartStopLifecycle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@ExtendWith(OutputCaptureExtension.class)
class KvClientPortAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void portIsOpenAndPublished() {
		this.contextRunner.run((context) -> {
			int port = context.getBean(KvServer.class).port();
			assertThat(port).isPositive();
			assertThat(context.getEnvironment().getProperty("local.kv.server.port", Integer.class)).isEqualTo(port);
		});
	}

	@Test
	void portIsPublishedInTheParentToo() {
		new ApplicationContextRunner().run((parent) -> this.contextRunner.withParent(parent)
			.run((context) -> assertThat(parent.getEnvironment().getProperty("local.kv.server.port", Integer.class))
				.isEqualTo(context.getBean(KvServer.class).port())));
	}

	@Test
	void nothingListensWhenDisabled() {
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(SmartLifecycle.class));
	}

	@Test
	void serverOfTheUserDoesNotListenWhenDisabled() {
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.withBean(KvServer.class, () -> KvServer.open(KvServerOptions.builder().build()))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class).doesNotHaveBean(SmartLifecycle.class));
	}

	@Test
	void serverOfTheUserListensOnItsAddresses(CapturedOutput output) {
		InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		PortOptions port = PortOptions.builder().addresses(List.of(any, any)).build();
		this.contextRunner
			.withBean(KvServer.class, () -> KvServer.open(KvServerOptions.builder().name("own").port(port).build()))
			.run((context) -> {
				assertThat(context.getBean(KvServer.class).addresses()).hasSize(2);
				assertThat(output).contains("member 'own'");
			});
	}

	@Test
	void onlyCallsAreServedWithoutHttp(CapturedOutput output) {
		this.contextRunner.withPropertyValues("kv.server.http.enabled=false").run((context) -> {
			int port = context.getBean(KvServer.class).port();
			try (GrpcClient client = new GrpcClient(port)) {
				client.put("key", "value");
			}
			HttpRequest version = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/version")).build();
			assertThatExceptionOfType(IOException.class)
				.isThrownBy(() -> HttpClient.newHttpClient().send(version, HttpResponse.BodyHandlers.ofString()));
			assertThat(output).contains(port + " (grpc, insecure), store memory");
		});
	}

	@Test
	void portOpensBeforeOtherBeansStartAndDrainsWithTheWebServers() {
		this.contextRunner.run((context) -> {
			assertThat(context.getBean(KvServerStartStopLifecycle.class).getPhase())
				.isEqualTo(Integer.MIN_VALUE + 1024);
			assertThat(context.getBean(KvServerDrainLifecycle.class).getPhase())
				.isEqualTo(SmartLifecycle.DEFAULT_PHASE - 1024);
		});
	}

	@Test
	void portCanBeDisabled() {
		this.contextRunner.withPropertyValues("kv.server.listen.enabled=false")
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class)
				.doesNotHaveBean(KvServerStartStopLifecycle.class)
				.doesNotHaveBean(KvServerDrainLifecycle.class));
	}

	@Test
	void startWithoutAPortIsLoggedWithItsWarnings(@TempDir Path data, CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("kv.server.listen.enabled=false", "kv.server.store.data-dir=" + data,
					"kv.server.store.fsync=never")
			.run((context) -> assertThat(output).containsOnlyOnce("KV server started")
				.contains("started without a client port, store rocksdb:", "fsync=never"));
	}

	@Test
	void customLifecycleIsUsed() {
		this.contextRunner.withUserConfiguration(OwnLifecycles.class)
			.run((context) -> assertThat(context).doesNotHaveBean(KvServerStartStopLifecycle.class)
				.doesNotHaveBean(KvServerDrainLifecycle.class));
	}

	@Test
	void startIsReportedInOneLine(CapturedOutput output) {
		this.contextRunner.withPropertyValues("kv.server.name=m1", "kv.console.enabled=false").run((context) -> {
			int port = context.getBean(KvServer.class).port();
			assertThat(output.getOut().lines().filter((line) -> line.contains("KV"))).singleElement()
				.asString()
				.contains(" INFO ")
				.endsWith("KV server started on 127.0.0.1:" + port
						+ " (grpc+http, insecure), store memory, member 'm1', interceptors []");
		});
	}

	@Test
	void warningIsLoggedForOtherMachinesWithoutTls(CapturedOutput output) {
		this.contextRunner.withPropertyValues("kv.server.listen.addresses=*:0").run((context) -> {
			int port = context.getBean(KvServer.class).port();
			assertThat(output.getOut().lines().filter((line) -> line.contains(" WARN "))).singleElement()
				.asString()
				.contains("accepts connections from other machines on *:" + port + " without encryption");
		});
	}

	@Configuration(proxyBeanMethods = false)
	static class OwnLifecycles {

		@Bean
		Object kvServerStartStopLifecycle() {
			return new Object();
		}

		@Bean
		Object kvServerDrainLifecycle() {
			return new Object();
		}

	}

}
