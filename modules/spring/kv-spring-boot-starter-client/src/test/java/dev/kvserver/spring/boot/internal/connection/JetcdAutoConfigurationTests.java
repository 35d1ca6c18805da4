package dev.kvserver.spring.boot.internal.connection;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import dev.kvserver.spring.boot.autoconfigure.JetcdAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.testing.Certificates;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class JetcdAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	/** First byte of a TLS connection. */
	private static final int TLS_HANDSHAKE = 0x16;

	private final ApplicationContextRunner clientRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				JetcdAutoConfiguration.class))
		.withPropertyValues("kv.client.namespace=app/");

	@Test
	void callsForTheEmbeddedServerAreRedirected() {
		try (RemoteServer target = new RemoteServer(null)) {
			ManagedChannel channel = ManagedChannelBuilder.forTarget(target.endpoint()).usePlaintext().build();
			this.clientRunner.withBean(ClientInterceptor.class, () -> new Redirect(channel))
				.run((context) -> putAndRead(context.getBean(Client.class)));
			channel.shutdownNow();
			assertThat(target.server().store().get("app/a", TIMEOUT)).isNotNull();
		}
	}

	@Test
	void jetcdReachesEndpointsOverTls() {
		Certificates certificates = new Certificates();
		try (RemoteServer remote = new RemoteServer(RemoteServer.tls(() -> certificates))) {
			this.clientRunner.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + remote.endpoint(),
						"kv.client.tls.bundle=client",
						"spring.ssl.bundle.pem.client.truststore.certificate=" + certificates.authorityPem())
				.run((context) -> putAndRead(context.getBean(Client.class)));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "https", "HTTPS" })
	void jetcdUsesTlsForHttpsEndpointsWithoutABundle(String scheme) throws Exception {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			this.clientRunner
				.withPropertyValues("kv.server.mode=external",
						"kv.client.endpoints=" + scheme + "://127.0.0.1:" + server.getLocalPort())
				.run((context) -> {
					ByteSequence key = ByteSequence.from("a", StandardCharsets.UTF_8);
					CompletableFuture<?> response = context.getBean(Client.class).getKVClient().get(key);
					try (Socket connection = server.accept()) {
						assertThat(connection.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
					}
					response.cancel(true);
				});
		}
	}

	@Test
	void jetcdReachesEndpoints() {
		try (RemoteServer remote = new RemoteServer(null)) {
			this.clientRunner.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + remote.endpoint())
				.run((context) -> {
					putAndRead(context.getBean(Client.class));
					assertThat(remote.server().store().get("app/a", TIMEOUT)).isNotNull();
				});
		}
	}

	@Test
	void withoutJetcdThereIsNoBean() {
		this.clientRunner.withClassLoader(new FilteredClassLoader("io.etcd.jetcd"))
			.run((context) -> assertThat(context).doesNotHaveBean("jetcdClient"));
	}

	@Test
	void customClientIsUsed() {
		this.clientRunner.withBean("own", Client.class, () -> Client.builder().endpoints("http://127.0.0.1:1").build())
			.run((context) -> assertThat(context).hasSingleBean(Client.class).doesNotHaveBean("jetcdClient"));
	}

	@Test
	void withoutClientAutoConfigurationThereIsNoBean() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(JetcdAutoConfiguration.class))
			.run((context) -> assertThat(context).doesNotHaveBean(Client.class));
	}

	private static void putAndRead(Client client) throws Exception {
		ByteSequence key = ByteSequence.from("a", StandardCharsets.UTF_8);
		client.getKVClient().put(key, key).get(30, TimeUnit.SECONDS);
		assertThat(client.getKVClient().get(key).get(30, TimeUnit.SECONDS).getKvs()).singleElement()
			.satisfies((pair) -> assertThat(pair.getValue()).isEqualTo(key));
	}

	private record Redirect(Channel target) implements ClientInterceptor {

		@Override
		public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
			return this.target.newCall(method, options);
		}

	}

}
