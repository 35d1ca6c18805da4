package dev.kvserver.spring.boot.internal.connection;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.testing.Certificates;
import io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The SSL bundle of a client changes while it is connected. */
@ExtendWith(OutputCaptureExtension.class)
class ClientTlsReloadTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final Certificates first = new Certificates();

	private final Certificates second = new Certificates();

	private volatile Certificates current = this.first;

	private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

	@Test
	void newConnectionsUseTheUpdatedBundleAndOpenOnesAreKept(CapturedOutput output) {
		TlsOptions tls = RemoteServer.tls(() -> this.current);
		try (RemoteServer remote = new RemoteServer(tls)) {
			new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, KvClientAutoConfiguration.class))
				.withPropertyValues("kv.client.endpoints=" + remote.endpoint(), "kv.client.request-timeout=30s",
						"kv.client.tls.bundle=kv",
						"spring.ssl.bundle.pem.kv.truststore.certificate=" + this.first.authorityPem())
				.run((context) -> {
					KvClient client = context.getBean(KvClient.class);
					client.watch(KvWatchRequest.key("a"), this.events::addAll).started().get(30, TimeUnit.SECONDS);
					this.current = this.second;
					remote.server().reloadTls();
					SslBundleRegistry bundles = context.getBean(SslBundleRegistry.class);
					bundles.updateBundle("kv", trusting(this.second.authorityPem()));
					assertThatAnEventIsReceived(remote.server(), "1");
					assertThat(startedWatches(remote.server())).isEqualTo(1);
					ServerInternals.of(remote.server()).controls().cutConnections();
					assertThatAnEventIsReceived(remote.server(), "2");
					bundles.updateBundle("kv", trusting("classpath:nowhere.pem"));
					ServerInternals.of(remote.server()).controls().cutConnections();
					assertThatAnEventIsReceived(remote.server(), "3");
					assertThat(output).contains("The SSL bundle 'kv' has changed but cannot be used")
						.contains("nowhere.pem")
						.doesNotContain("doesn't support SSL reloading");
				});
		}
	}

	@Test
	@Tag("integration")
	void contextCanBeGarbageCollected() {
		DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("kv", trusting(this.first.authorityPem()));
		WeakReference<SslContext> client = new WeakReference<>(ReloadingSslContext.of("kv", bundles));
		await().until(() -> {
			System.gc();
			return client.get() == null;
		});
		bundles.updateBundle("kv", trusting(this.second.authorityPem()));
	}

	private void assertThatAnEventIsReceived(KvServer server, String value) throws InterruptedException {
		server.store().put("a", ByteString.copyFromUtf8(value), TIMEOUT);
		assertThat(requireNonNull(this.events.poll(30, TimeUnit.SECONDS)).text()).isEqualTo(value);
	}

	private static double startedWatches(KvServer server) {
		return requireNonNull(ServerInternals.of(server).metric("grpc_server_started_total")).samples()
			.stream()
			.filter((sample) -> sample.labels().contains("Watch"))
			.mapToDouble((sample) -> sample.value())
			.sum();
	}

	private static SslBundle trusting(String authority) {
		return SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(authority)));
	}

}
