package dev.kvserver.server.internal.transport.http;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.bodyOf;
import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code GET /livez} and {@code GET /readyz} (etcd-contract section 4.3), byte for byte.
 */
class ProbeRoutesTests {

	private final TestHealth state = new TestHealth();

	private final TestHttp1Connection connection = new TestHttp1Connection(
			ProbeRoutes.of(this.state, new HealthMetrics()).toArray(HttpRoute[]::new));

	@AfterEach
	void close() {
		this.connection.close();
	}

	private String get(String target) {
		return this.connection.send("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
	}

	/** etcd's clients can use the server, but others wait for the application. */
	@Test
	void serverOfAStartingApplicationIsLiveButNotReady() {
		this.state.starting = true;
		assertThat(get("/readyz")).startsWith("HTTP/1.1 503 ")
			.endsWith("[-]application failed: the application is starting\n\n");
		assertThat(get("/livez")).startsWith("HTTP/1.1 200 ");
		assertThat(get("/readyz?exclude=application")).startsWith("HTTP/1.1 200 ");
		this.state.reason = "The backup is ahead";
		assertThat(get("/readyz")).endsWith("is starting\n[-]server failed: The backup is ahead\n\n");
	}

	@ParameterizedTest
	@ValueSource(strings = { "/livez", "/livez/serializable_read", "/readyz", "/readyz/data_corruption",
			"/readyz/serializable_read", "/readyz/linearizable_read", "/readyz/non_learner" })
	void passedChecksReturnOk(String path) {
		String response = get(path);
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 200 OK");
		assertThat(response).contains("Content-Type: text/plain; charset=utf-8", "X-Content-Type-Options: nosniff");
		assertThat(bodyOf(response)).isEqualTo("ok\n");
	}

	@Test
	void verboseListsTheChecks() {
		assertThat(bodyOf(get("/livez?verbose"))).isEqualTo("[+]serializable_read ok\nok\n");
		assertThat(bodyOf(get("/readyz?verbose=false"))).isEqualTo("""
				[+]data_corruption ok
				[+]serializable_read ok
				[+]linearizable_read ok
				[+]non_learner ok
				ok
				""");
		assertThat(bodyOf(get("/readyz/non_learner?verbose"))).isEqualTo("[+]non_learner ok\nok\n");
	}

	/** "503 always lists every check", followed by another newline. */
	@Test
	void aFailureListsTheChecks() {
		this.state.error = "etcdserver: no leader";
		String response = get("/readyz");
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 503 Service Unavailable");
		assertThat(response).contains("Content-Type: text/plain; charset=utf-8", "X-Content-Type-Options: nosniff");
		assertThat(bodyOf(response)).isEqualTo("""
				[+]data_corruption ok
				[+]serializable_read ok
				[-]linearizable_read failed: etcdserver: no leader
				[+]non_learner ok

				""");
		assertThat(bodyOf(get("/livez"))).isEqualTo("ok\n");
	}

	@Test
	void onlyTheCorruptAlarmFailsTheCheck() {
		this.state.alarms = List.of(AlarmType.NOSPACE);
		assertThat(bodyOf(get("/readyz"))).isEqualTo("ok\n");
		this.state.alarms = List.of(AlarmType.NOSPACE, AlarmType.CORRUPT);
		assertThat(bodyOf(get("/readyz"))).startsWith("[-]data_corruption failed: alarm activated: CORRUPT\n");
		assertThat(bodyOf(get("/livez"))).isEqualTo("ok\n");
	}

	@Test
	void aLearnerIsNotReady() {
		this.state.learner = true;
		assertThat(statusOf(get("/readyz"))).isEqualTo("HTTP/1.1 503 Service Unavailable");
		assertThat(bodyOf(get("/readyz/non_learner")))
			.isEqualTo("[-]non_learner failed: not supported for learner\n\n");
		assertThat(bodyOf(get("/livez"))).isEqualTo("ok\n");
	}

	@Test
	void excludedChecksAreSkippedAndUnknownNamesIgnored() {
		this.state.error = "x";
		assertThat(bodyOf(get("/readyz?exclude=linearizable_read&exclude=nonsense"))).isEqualTo("ok\n");
		assertThat(statusOf(get("/readyz/linearizable_read?exclude=linearizable_read"))).contains("503");
		assertThat(bodyOf(get("/livez?exclude=serializable_read&verbose"))).isEqualTo("ok\n");
	}

	@Test
	void otherPathsAndMethods() {
		assertThat(statusOf(get("/livez/linearizable_read"))).isEqualTo("HTTP/1.1 404 Not Found");
		String response = this.connection.send("POST /readyz HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 405 Method Not Allowed");
		assertThat(response).contains("Allow: GET");
	}

}
