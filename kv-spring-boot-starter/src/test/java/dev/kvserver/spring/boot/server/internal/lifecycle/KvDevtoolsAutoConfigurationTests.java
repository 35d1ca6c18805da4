package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.net.URL;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvDevtoolsAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Certificates;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.devtools.restart.Restarter;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class KvDevtoolsAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvDevtoolsAutoConfiguration.class, KvServerAutoConfiguration.class,
				KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@AfterEach
	void clear() {
		Restarter.clearInstance();
	}

	@Test
	void inMemoryDataIsKeptAndExternalWatchesResume() {
		restartable();
		BlockingQueue<String> received = new LinkedBlockingQueue<>();
		AtomicReference<KvClient> outside = new AtomicReference<>();
		this.contextRunner.run((context) -> {
			put(context.getBean(KvStore.class));
			GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + context.getBean(KvServer.class).port()))
				.build();
			outside.set(KvClient.builder(store).onClose(store::close).build());
			KvWatchListener listener = (events) -> events.forEach((event) -> received.add(event.keyText()));
			requireNonNull(outside.get()).watch(KvWatchRequest.prefix(""), listener)
				.started()
				.get(30, TimeUnit.SECONDS);
		});
		this.contextRunner.run((context) -> {
			assertThat(context.getBean(KvStore.class).get("key", TIMEOUT)).isNotNull();
			context.getBean(KvStore.class).put("after", ByteString.EMPTY, TIMEOUT);
			assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("after");
		});
		requireNonNull(outside.get()).close();
	}

	@Test
	void dataIsKeptWithTlsAndTheNewBundleIsUsed() throws Exception {
		restartable();
		for (String subject : List.of("CN=before", "CN=after")) {
			X509Bundle certificate = Certificates.selfSigned(subject, UnaryOperator.identity());
			this.contextRunner.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
				.withPropertyValues("kv.server.tls.bundle=kv",
						"spring.ssl.bundle.pem.kv.keystore.certificate=" + certificate.getCertificatePathPEM(),
						"spring.ssl.bundle.pem.kv.keystore.private-key=" + certificate.getPrivateKeyPEM())
				.run((context) -> {
					KvStore store = context.getBean(KvStore.class);
					assertThat(store.get("key", TIMEOUT) != null).isEqualTo(subject.equals("CN=after"));
					put(store);
					assertThat(certificate(context.getBean(KvServer.class).port()))
						.isEqualTo(certificate.getCertificate());
				});
		}
	}

	@Test
	void dataIsKeptWithASelfSignedCertificate() {
		restartable();
		String[] properties = { "kv.server.tls.auto=true" };
		this.contextRunner.withPropertyValues(properties).run((context) -> put(context.getBean(KvStore.class)));
		this.contextRunner.withPropertyValues(properties)
			.run((context) -> assertThat(context.getBean(KvStore.class).get("key", TIMEOUT)).isNotNull());
	}

	/** Returns the certificate of the server. */
	private static Certificate certificate(int port) throws Exception {
		SSLContext context = SSLContext.getInstance("TLS");
		context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
			return socket.getSession().getPeerCertificates()[0];
		}
	}

	@Test
	void dataIsDiscardedWhenTheSettingsHaveChanged() {
		restartable();
		this.contextRunner.run((context) -> put(context.getBean(KvStore.class)));
		this.contextRunner.withPropertyValues("kv.server.grpc.max-txn-ops=7")
			.run((context) -> assertThat(context.getBean(KvStore.class).get("key", TIMEOUT)).isNull());
	}

	@Test
	void severalContextsHaveTheirOwnData() {
		restartable();
		this.contextRunner.run((first) -> {
			put(first.getBean(KvStore.class));
			this.contextRunner.run((second) -> assertThat(second.getBean(KvStore.class).get("key", TIMEOUT)).isNull());
			this.contextRunner.withPropertyValues("kv.server.grpc.max-txn-ops=7")
				.run((second) -> assertThat(second.getBean(KvStore.class).get("key", TIMEOUT)).isNull());
			assertThat(first.getBean(KvStore.class).get("key", TIMEOUT)).isNotNull();
		});
	}

	@Test
	void directoryIsClosedAndOpenedAgain(@TempDir Path directory) {
		restartable();
		String[] properties = { "kv.server.store.data-dir=" + directory };
		this.contextRunner.withPropertyValues(properties).run((context) -> put(context.getBean(KvStore.class)));
		this.contextRunner.withPropertyValues(properties)
			.run((context) -> assertThat(context.getBean(KvStore.class).get("key", TIMEOUT)).isNotNull());
	}

	@Test
	void nothingIsKeptWithoutRestarts() {
		this.contextRunner.run((context) -> put(context.getBean(KvStore.class)));
		this.contextRunner.run((context) -> assertThat(context.getBean(KvStore.class).get("key", TIMEOUT)).isNull());
	}

	@Test
	void nothingIsKeptWhenDisabledOrWithoutTheToolsOrServer() {
		this.contextRunner.withPropertyValues("kv.server.devtools.keep-store=false")
			.run((context) -> assertThat(context).doesNotHaveBean(RestartServerFactory.class));
		this.contextRunner.withClassLoader(new FilteredClassLoader(Restarter.class))
			.run((context) -> assertThat(context).doesNotHaveBean(RestartServerFactory.class)
				.hasSingleBean(KvServer.class));
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(RestartServerFactory.class));
	}

	@Test
	void customFactoryIsUsed() {
		this.contextRunner.withBean("own", KvServerFactory.class, () -> KvServer::open)
			.run((context) -> assertThat(context).hasSingleBean(KvServerFactory.class).hasBean("own"));
	}

	private static void put(KvStore store) {
		store.put("key", ByteString.EMPTY, TIMEOUT);
	}

	private static void restartable() {
		Restarter.clearInstance();
		Restarter.initialize(new String[0], false, (thread) -> new URL[0], false);
	}

}
