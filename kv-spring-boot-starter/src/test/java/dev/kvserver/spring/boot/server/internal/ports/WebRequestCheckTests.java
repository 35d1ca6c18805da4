package dev.kvserver.spring.boot.server.internal.ports;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import io.netty.pkitesting.X509Bundle;
import org.apache.catalina.connector.Connector;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.testing.Certificates;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.SslConnectorCustomizer;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The properties protect the web server, but code adds two connectors that are weaker.
 */
@Tag("integration")
@SuppressWarnings("try") // the contexts are only used through their ports
class WebRequestCheckTests {

	private static final Certificates OURS = new Certificates();

	private static final Certificates OTHERS = new Certificates();

	private final Connector plain = new Connector();

	/** Has TLS, but accepts the certificates of both authorities, and none. */
	private final Connector lenient = new Connector();

	@ParameterizedTest
	@CsvSource({ "SERVLET, server.port=0", "REACTIVE, server.port=0", "SERVLET, management.server.port=0",
			"REACTIVE, management.server.port=0" })
	void eachRequestNeedsACertificateThatTheClientPortAccepts(WebApplicationType type, String port) throws Exception {
		try (ConfigurableApplicationContext context = start(type, port)) {
			assertThat(statuses(this.plain, null)).containsOnly(403);
			assertThat(statuses(this.lenient, null)).containsOnly(403);
			assertThat(statuses(this.lenient, OTHERS.issue("CN=a"))).containsOnly(403);
			assertThat(statuses(this.lenient, OURS.issue("CN=a"))).containsOnly(200);
			assertThat(status(client(null), request(this.plain, "kv"))).isEqualTo(200);
		}
	}

	@ParameterizedTest
	@CsvSource({ "SERVLET, kv.server.tls.client-auth=none, 403", "REACTIVE, kv.server.tls.client-auth=none, 403",
			"SERVLET, kv.server.allow-less-protected-ports=true, 200",
			"REACTIVE, kv.server.allow-less-protected-ports=true, 200" })
	void onlyWhatIsDemandedIsChecked(WebApplicationType type, String setting, int withoutTls) throws Exception {
		try (ConfigurableApplicationContext context = start(type, setting)) {
			assertThat(statuses(this.plain, null)).containsOnly(withoutTls);
			assertThat(statuses(this.lenient, null)).containsOnly(200);
		}
	}

	/** Without Cloud Foundry, a request that passes the check finds no endpoint. */
	@Test
	void pathsOfCloudFoundryAreCheckedWithWebFlux() throws Exception {
		try (ConfigurableApplicationContext context = start(WebApplicationType.REACTIVE, "server.port=0")) {
			URI base = URI.create("http://127.0.0.1:" + this.plain.getLocalPort() + "/cloudfoundryapplication/");
			HttpClient client = client(null);
			for (String path : List.of("kvsnapshot", "kvadmin/disarm", "%6bvadmin;a=b")) {
				assertThat(status(client, HttpRequest.newBuilder(base.resolve(path)))).as(path).isEqualTo(403);
			}
			assertThat(status(client, HttpRequest.newBuilder(base.resolve("kv")))).isEqualTo(404);
		}
	}

	private ConfigurableApplicationContext start(WebApplicationType type, String setting) {
		ApplicationListener<WebServerInitializedEvent> listener = (event) -> {
			boolean management = "management".equals(event.getApplicationContext().getServerNamespace());
			if (management == setting.startsWith("management.")) {
				addConnectors(event);
			}
		};
		return new SpringApplicationBuilder(Application.class).web(type)
			.listeners(listener)
			.properties(bundle("kv", OURS.authority()))
			.properties(bundle("both", OURS.authority() + OTHERS.authority()))
			.properties("kv.server.listen.addresses=127.0.0.1:0", "kv.server.tls.bundle=kv",
					"kv.server.tls.client-auth=require", "server.address=127.0.0.1", "server.port=0",
					"server.ssl.bundle=kv", "server.ssl.client-auth=need", "server.forward-headers-strategy=native",
					"server.shutdown=immediate", "management.endpoints.web.exposure.include=kv,kvadmin,kvsnapshot",
					"management.endpoints.web.path-mapping.kvsnapshot=copy",
					"management.endpoint.kvadmin.access=UNRESTRICTED",
					"management.endpoint.kvsnapshot.access=UNRESTRICTED")
			.properties(setting.startsWith("management.") ? Map.of("management.server.address", "127.0.0.1") : Map.of())
			.run("--" + setting);
	}

	private static String[] bundle(String name, String authorities) {
		X509Bundle own = OURS.issueFor("CN=server", "127.0.0.1");
		String prefix = "spring.ssl.bundle.pem." + name;
		return new String[] { prefix + ".keystore.certificate=" + own.getCertificatePathPEM(),
				prefix + ".keystore.private-key=" + own.getPrivateKeyPEM(),
				prefix + ".truststore.certificate=" + authorities };
	}

	private void addConnectors(WebServerInitializedEvent event) {
		new SslConnectorCustomizer(LogFactory.getLog(getClass()), this.lenient, Ssl.ClientAuth.WANT)
			.customize(event.getApplicationContext().getBean(SslBundles.class).getBundle("both"), Map.of());
		for (Connector connector : List.of(this.plain, this.lenient)) {
			connector.setProperty("address", "127.0.0.1");
			connector.setPort(0);
			((TomcatWebServer) event.getWebServer()).getTomcat().getService().addConnector(connector);
		}
	}

	/** Calls each operation, and one with another spelling of its path. */
	private static List<Integer> statuses(Connector connector, @Nullable X509Bundle own) throws Exception {
		HttpClient client = client(own);
		HttpRequest.Builder write = request(connector, "kvadmin/disarm").header("Content-Type", "application/json")
			.POST(BodyPublishers.ofString("{}"));
		return List.of(status(client, write), status(client, request(connector, "kvadmin")),
				status(client, request(connector, "%6bvadmin;a=b")), status(client, request(connector, "copy")));
	}

	private static int status(HttpClient client, HttpRequest.Builder request) throws Exception {
		return client.send(request.build(), BodyHandlers.discarding()).statusCode();
	}

	/** Each request claims that a proxy has received it with TLS. */
	private static HttpRequest.Builder request(Connector connector, String path) {
		URI uri = URI.create(connector.getScheme() + "://127.0.0.1:" + connector.getLocalPort() + "/actuator/" + path);
		return HttpRequest.newBuilder(uri).header("X-Forwarded-Proto", "https");
	}

	private static HttpClient client(@Nullable X509Bundle own) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init((own != null) ? own.toKeyManagerFactory().getKeyManagers() : null, new TrustManager[] { OURS.trust() },
				null);
		return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
