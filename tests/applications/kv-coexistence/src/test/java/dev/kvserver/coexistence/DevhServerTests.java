package dev.kvserver.coexistence;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import dev.kvserver.server.KvServer;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.pkitesting.X509Bundle;
import net.devh.boot.grpc.server.config.GrpcServerProperties;
import net.devh.boot.grpc.server.interceptor.GrpcGlobalServerInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.Pings;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * etcdctl reaches the store through the server of net.devh, with the client port closed.
 */
@Timeout(300)
@Tag("real-etcd")
@ExtendWith(OutputCaptureExtension.class)
class DevhServerTests {

	private static final String ETCDCTL = "../../system/kv-conformance/etcd/bin/etcdctl";

	private final List<Process> processes = new ArrayList<>();

	private int port;

	@AfterEach
	void endProcesses() {
		this.processes.forEach(Process::destroyForcibly);
	}

	@Test
	void etcdctlPutsWatchesLocksAndElects(CapturedOutput output) throws Exception {
		// If the open streams delayed the stop, the test would run into its timeout.
		try (ConfigurableApplicationContext context = start("grpc.server.shutdown-grace-period=30m",
				"kv.server.interceptors.include=named",
				"kv.server.interceptors.deny.methods=etcdserverpb.KV/Compact")) {
			assertThat(etcdctl("put", "a", "1")).containsExactly("OK");
			assertThat(context.getBean(Application.class).puts).containsExactlyInAnyOrder("devh", "named", "spring");
			assertThat(etcdctl("watch", "a", "--rev=" + context.getBean(KvServer.class).status().revision()).limit(3))
				.containsExactly("PUT", "a", "1");
			assertThat(etcdctl("lock", "reports", "echo", "locked")).containsExactly("locked");
			assertThat(etcdctl("elect", "chief", "me").limit(2)).endsWith("me");
			assertThat(etcdctl("elect", "--listen", "chief").limit(2)).endsWith("me");
			assertThat(etcdctl("compact", "1")).contains("Error: etcdserver: permission denied");
			assertThat(etcdctl("member", "list")).singleElement()
				.asString()
				.contains(" http://127.0.0.1:" + this.port + ",");
			assertThat(output)
				.contains("KV server started on 127.0.0.1:" + this.port + " (net.devh's gRPC server, insecure)");
		}
	}

	@Test
	void keepalivePolicySuppliesTheDefaults() throws IOException {
		String lenient = "kv.server.grpc.keepalive.permit.time=0";
		assertThat(answerToPings(lenient)).isEqualTo("all are acknowledged");
		assertThat(answerToPings(lenient, "grpc.server.permitKeepAliveTime=5m")).endsWith("too_many_pings");
	}

	private String answerToPings(String... properties) throws IOException {
		try (ConfigurableApplicationContext context = start(properties)) {
			return Pings.answerOf(context.getBean(GrpcServerProperties.class).getPort());
		}
	}

	@Test
	void serverMustBeAsProtectedAsTheClientPort(@TempDir Path files) throws IOException {
		Certificates certificates = new Certificates();
		X509Bundle issued = certificates.issueFor("CN=both", "127.0.0.1");
		Path authority = Files.writeString(files.resolve("ca.crt"), certificates.authorityPem());
		Path certificate = Files.writeString(files.resolve("own.crt"), issued.getCertificatePathPEM());
		Path key = Files.writeString(files.resolve("own.key"), issued.getPrivateKeyPEM());
		List<String> settings = new ArrayList<>(List.of("kv.server.tls.bundle=kv", "kv.server.tls.client-auth=require",
				"spring.ssl.bundle.pem.kv.keystore.certificate=" + certificate,
				"spring.ssl.bundle.pem.kv.keystore.private-key=" + key,
				"spring.ssl.bundle.pem.kv.truststore.certificate=" + authority));
		assertThatThrownBy(() -> start(settings).close()).hasMessageContainingAll("net.devh's", "without TLS");
		settings.addAll(List.of("grpc.server.security.enabled=true", "grpc.server.security.client-auth=require",
				"grpc.server.security.certificate-chain=file:" + certificate,
				"grpc.server.security.private-key=file:" + key));
		assertThatThrownBy(() -> start(settings).close()).hasMessageContaining("without a trusted certificate");
		settings.add("grpc.server.security.trust-cert-collection=file:" + authority);
		try (ConfigurableApplicationContext context = start(settings)) {
			assertThat(etcdctl("--cacert=" + authority, "--cert=" + certificate, "--key=" + key, "put", "a", "1"))
				.containsExactly("OK");
			assertThat(context.getBean(Application.class).puts).contains("devh");
		}
	}

	private ConfigurableApplicationContext start(List<String> properties) {
		return start(properties.toArray(String[]::new));
	}

	private ConfigurableApplicationContext start(String... properties) {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("grpc.server.address=127.0.0.1", "grpc.server.port=0", "kv.server.listen.enabled=false",
					"kv.server.auth.enabled=false", "kv.server.grpc.expose-on-application-server=true")
			.properties(properties)
			.run();
		this.port = context.getBean(GrpcServerProperties.class).getPort();
		return context;
	}

	/** Returns the lines of the output as they arrive. */
	private Stream<String> etcdctl(String... arguments) throws IOException {
		List<String> command = new ArrayList<>(
				List.of(ETCDCTL, "--endpoints=127.0.0.1:" + this.port, "--dial-timeout=1m", "--command-timeout=1m"));
		command.addAll(List.of(arguments));
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		this.processes.add(process);
		return process.inputReader(StandardCharsets.UTF_8).lines();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		/** The interceptors that have seen a put. */
		private final List<String> puts = new CopyOnWriteArrayList<>();

		@GrpcGlobalServerInterceptor
		ServerInterceptor devh() {
			return noting("devh");
		}

		@GrpcGlobalServerInterceptor
		ServerInterceptor named() {
			return noting("named");
		}

		@Bean
		@GlobalServerInterceptor
		ServerInterceptor spring() {
			return noting("spring");
		}

		private ServerInterceptor noting(String name) {
			return new ServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					if ("Put".equals(call.getMethodDescriptor().getBareMethodName())) {
						Application.this.puts.add(name);
					}
					return next.startCall(call, headers);
				}

			};
		}

	}

}
