package com.example.recipes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.net.ssl.SSLSession;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.testing.Certificates;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.netty.handler.ssl.OpenSslSession;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The recipe for agents with client certificates, whose handshakes use BoringSSL. */
@Tag("integration")
@Timeout(120)
class BoringSslTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	private static final String SETTING = "kv.server.tls.provider=openssl";

	private final Certificates certificates = new Certificates();

	@Test
	void pageShowsTheDependencyAndTheSetting() throws Exception {
		String artifact = "<artifactId>netty-tcnative-boringssl-static</artifactId>";
		assertThat(Files.readString(MODULE.resolve("pom.xml"))).contains(artifact);
		assertThat(MODULE.resolve("../../../docs/operate/security.md")).content().contains(artifact, SETTING);
	}

	@Test
	void onlyAgentsWithATrustedCertificateAreServed() throws Exception {
		X509Bundle server = this.certificates.server();
		try (ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class,
				Sessions.class)
			.web(WebApplicationType.NONE)
			.run("--" + SETTING, "--kv.server.mode=standalone", "--kv.server.listen.enabled=true",
					"--kv.server.listen.addresses=127.0.0.1:0", "--kv.server.tls.bundle=kv",
					"--kv.server.tls.client-auth=require",
					"--spring.ssl.bundle.pem.kv.keystore.certificate=" + server.getCertificatePathPEM(),
					"--spring.ssl.bundle.pem.kv.keystore.private-key=" + server.getPrivateKeyPEM(),
					"--spring.ssl.bundle.pem.kv.truststore.certificate=" + this.certificates.authorityPem())) {
			int port = application.getBean(KvServer.class).port();
			put(port, this.certificates.client("agent"));
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> put(port, new Certificates().client("stranger")));
			List<SSLSession> sessions = application.getBean(Sessions.class).seen;
			assertThat(sessions).singleElement().isInstanceOf(OpenSslSession.class);
			assertThat(sessions.getFirst().getPeerPrincipal().getName()).contains("CN=agent");
		}
	}

	private void put(int port, X509Bundle agent) throws Exception {
		ManagedChannel channel = Grpc
			.newChannelBuilderForAddress("127.0.0.1", port,
					TlsChannelCredentials.newBuilder()
						.trustManager(this.certificates.trust())
						.keyManager(agent.toKeyManagerFactory().getKeyManagers())
						.build())
			.build();
		try {
			KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
		}
		finally {
			channel.shutdownNow();
		}
	}

	@EnableAutoConfiguration
	static class Application {

	}

	/** Records the TLS session of each call. */
	static class Sessions implements KvServerInterceptor {

		private final List<SSLSession> seen = new CopyOnWriteArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.seen.add(requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
			return next.startCall(call, headers);
		}

	}

}
