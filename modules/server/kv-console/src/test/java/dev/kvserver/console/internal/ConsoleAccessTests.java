package dev.kvserver.console.internal;

import java.net.http.HttpClient;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.net.ssl.SSLContext;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.console.internal.ConsoleServer.Reply;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Certificates;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Who can reach the console, and what sees its calls. */
class ConsoleAccessTests {

	private static final String KEY = "{\"key\":\"YS94\"}";

	private static final String LISTED = "http://listed.example";

	@AutoClose
	private static final ConsoleServer CONSOLE = ConsoleServer.open(
			KvServerOptions.builder()
				.port(ConsoleServer.port().httpAccess(new HttpAccess(Set.of("*", LISTED), Set.of("*"))).build()),
			false, KvServerExtensions.NONE);

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			# The page itself
			200 | POST /console/api/inspect/overview | localhost | Origin: http://localhost
			# Behind a TLS proxy
			200 | POST /console/api/inspect/overview | kv | Origin: https://a.example, Sec-Fetch-Site: same-origin
			# Another port
			403 | POST /console/api/inspect/overview | localhost | Origin: http://localhost:8080
			# A sandbox
			403 | POST /console/api/inspect/overview | localhost | Origin: null
			# A preflight
			403 | OPTIONS /console/api/inspect/overview | localhost | Origin: http://evil.example
			# An encoded path
			403 | POST /%63onsole/api/inspect/overview | localhost | Origin: http://evil.example
			# Rebinding
			403 | POST /console/api/inspect/overview | evil.example | Origin: http://evil.example
			# Rebinding by GET
			403 | GET /console/ | evil.example | Accept: */*
			# A listed name
			200 | GET /console/ | listed.example | Accept: */*
			# A link
			200 | GET /console/ | localhost | Sec-Fetch-Site: cross-site, Sec-Fetch-Dest: document
			# A frame
			403 | GET /console/ | localhost | Sec-Fetch-Site: cross-site, Sec-Fetch-Dest: iframe
			# The gateway
			200 | POST /v3/auth/status | evil.example | Origin: http://evil.example
			""")
	void wildcardDoesNotOpenTheConsoleToOtherSites(int status, String request, String host, String headers)
			throws Exception {
		assertThat(CONSOLE.raw(request, "Host: " + host, headers.replace(", ", "\r\n"))).isEqualTo(status);
	}

	@Test
	void listedOriginIsAllowed() throws Exception {
		Reply reply = CONSOLE.call("kv/range", KEY, "Origin", LISTED);
		assertThat(reply.status()).isEqualTo(200);
		assertThat(reply.header("Access-Control-Allow-Origin")).isEqualTo(LISTED);
	}

	@ParameterizedTest
	@CsvSource({ "/v3/watch, 101", "/console/api/watch, 501" })
	void onlyTheGatewayHasWebSockets(String path, int status) throws Exception {
		assertThat(CONSOLE.raw("GET " + path, "Host: localhost", "Connection: Upgrade", "Upgrade: websocket",
				"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="))
			.isEqualTo(status);
	}

	@Test
	void consoleDoesNotNeedTheGateway() throws Exception {
		try (ConsoleServer console = ConsoleServer.open(
				ConsoleServer.options().endpoints(HttpEndpoints.builder().gateway(false).build()), false,
				KvServerExtensions.NONE)) {
			assertThat(console.call("kv/range", KEY).status()).isEqualTo(200);
			assertThat(console.send("POST", "/v3/kv/range").status()).isEqualTo(404);
		}
	}

	@ParameterizedTest
	@CsvSource({ "false, OK", "true, PERMISSION_DENIED" })
	void interceptorsAndTheAuditLogSeeTheCalls(boolean readOnly, String status) throws Exception {
		Recorder recorder = new Recorder(new CopyOnWriteArrayList<>());
		ListAppender<ILoggingEvent> audit = new ListAppender<>();
		Logger logger = (Logger) LoggerFactory.getLogger("dev.kvserver.audit");
		audit.start();
		logger.addAppender(audit);
		try (ConsoleServer console = ConsoleServer.open(ConsoleServer.options().auth(ConsoleServer.USERS), readOnly,
				KvServerExtensions.builder().interceptors(List.of(KvInterceptors.audit(), recorder)).build())) {
			console.call("kv/deleterange", KEY, console.login("alice"));
			assertThat(recorder.methods()).containsExactly("etcdserverpb.Auth/Authenticate",
					"etcdserverpb.KV/DeleteRange");
			assertThat(audit.list).last()
				.extracting(ILoggingEvent::getFormattedMessage)
				.asString()
				.matches("user=\"alice\" client=/127.* method=etcdserverpb.KV/DeleteRange.* status=" + status
						+ "( revision=\\d+)?");
		}
		finally {
			logger.detachAppender(audit);
		}
	}

	@Test
	@Tag("integration")
	void clientCertificateDoesNotCountAsALogin() throws Exception {
		Certificates ca = new Certificates();
		X509Bundle root = ca.issueFor("CN=root", "127.0.0.1");
		TlsMaterial material = TlsMaterial.of(root.toKeyManagerFactory(), ca.authority().toTrustManagerFactory());
		TlsOptions tls = TlsOptions.builder(() -> material).clientAuth(ClientAuthentication.REQUIRE).build();
		SSLContext client = SSLContext.getInstance("TLS");
		client.init(root.toKeyManagerFactory().getKeyManagers(),
				ca.authority().toTrustManagerFactory().getTrustManagers(), null);
		try (ConsoleServer opened = ConsoleServer.open(
				KvServerOptions.builder().port(ConsoleServer.port().tls(tls).build()).auth(ConsoleServer.USERS), false,
				KvServerExtensions.NONE)) {
			for (HttpClient.Version version : HttpClient.Version.values()) {
				ConsoleServer console = new ConsoleServer(opened.server(),
						HttpClient.newBuilder().sslContext(client).version(version).build());
				assertThat(console.send("POST", "/v3/auth/status").body()).startsWith("CommonName of client");
				assertThat(console.call("kv/range", KEY).body()).contains("user name is empty");
				assertThat(console.call("kv/range", KEY, console.login("alice")).status()).isEqualTo(200);
				assertThat(console.call("auth/user/list", "{}", console.login("alice")).status()).isEqualTo(403);
			}
			assertThat(new KvConsole(false).announcement(opened.server()))
				.isEqualTo("KV console at https://localhost:" + opened.server().port() + "/console/");
		}
	}

	private record Recorder(List<String> methods) implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.methods.add(call.getMethodDescriptor().getFullMethodName());
			return next.startCall(call, headers);
		}

	}

}
