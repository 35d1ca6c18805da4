package dev.kvserver.server.internal.transport.http;

import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** etcd-contract section 4.4. */
class DebugVarsRouteTests {

	@Test
	void variablesAreThoseOfEtcd() throws InvalidProtocolBufferException {
		try (TestHttp1Connection connection = new TestHttp1Connection(DebugVarsRoute.of(() -> "{\"term\":7}"))) {
			String response = connection.send("GET /debug/vars HTTP/1.1\r\nHost: kv\r\n\r\n");
			assertThat(response).contains("Content-Type: application/json; charset=utf-8\r\n");
			Struct.Builder json = Struct.newBuilder();
			JsonFormat.parser().merge(TestHttp1Connection.bodyOf(response), json);
			assertThat(json.getFieldsMap()).containsOnlyKeys("cmdline", "file_descriptor_limit", "memstats",
					"raft.status");
			assertThat(json.getFieldsOrThrow("cmdline").getListValue().getValuesList()).isNotEmpty();
			assertThat(number(json, "memstats", "HeapAlloc")).isPositive();
			assertThat(number(json, "raft.status", "term")).isEqualTo(7);
		}
	}

	private static double number(Struct.Builder json, String object, String field) {
		return json.getFieldsOrThrow(object).getStructValue().getFieldsOrThrow(field).getNumberValue();
	}

	@Test
	void onlyGetIsAllowed() {
		try (TestHttp1Connection connection = new TestHttp1Connection(DebugVarsRoute.of(() -> "{}"))) {
			String response = connection.send("POST /debug/vars HTTP/1.1\r\nHost: kv\r\nContent-Length: 0\r\n\r\n");
			assertThat(TestHttp1Connection.statusOf(response)).isEqualTo("HTTP/1.1 405 Method Not Allowed");
			assertThat(response).contains("Allow: GET\r\n");
		}
	}

	/** No list of secret options could be complete. */
	@Test
	void onlyListedOptionsOfTheCommandLineArePublic() {
		assertThat(PublicCommandLine.publicPart(List.of("/home/alice/jdk/bin/java", "-Xmx1g", "-XX:+UseZGC",
				"-XX:MaxRAMPercentage=50.0", "-XX:OnOutOfMemoryError=curl https://u:pw@h", "-Dx=1", "-cp", "pw", "-jar",
				"app.jar", "--spring.application.json={\"db\":{\"pw\":\"x\"}}", "--webhook=https://h/T0/B1/xyz",
				"--kv.server.name=kv", "--kv.server.listen.addresses=*:2379,[::1]:1", "--kv.server.name=u:pw@h",
				"--kv.server.auth.token=jwt,priv-key=k", "--pw", "1234", "pw")))
			.containsExactly("java", "-Xmx1g", "-XX:+UseZGC", "-XX:MaxRAMPercentage=50.0", "--kv.server.name=kv",
					"--kv.server.listen.addresses=*:2379,[::1]:1");
	}

}
