package dev.kvserver.v2.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.google.gson.JsonParser;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class V2AccessTests {

	private final List<String> calls = new CopyOnWriteArrayList<>();

	@AutoClose
	private final V2Server v2 = new V2Server(this::record);

	/** What the interceptor returns for calls without a token; OK lets them pass. */
	private volatile Status withoutToken = Status.OK;

	@Test
	void rolesOnThePrefixApply() {
		enableAuth("old/", "READ");
		this.v2.put("old/a", "secret");
		assertRefused("GET /a", "GET /b", "GET /a?wait=true", "PUT /a?prevValue=x");
		assertThat(this.v2.sendTo("GET /v2/members", "").statusCode()).isEqualTo(401);
		assertThat(this.v2.sendTo("GET /v2/stats/store", "").statusCode()).isEqualTo(401);
		logIn("user:wrong");
		assertRefused("GET /a");
		logIn("user:pass");
		this.v2.run("GET /a", "GET /", "GET /a?wait=true&waitIndex=1");
		assertRefused("PUT /a?ttl=5", "PUT /b/c", "POST /", "DELETE /a");
		assertThat(this.v2.server.status().revision()).isEqualTo(2);
		assertThat(this.v2.server.status().leases()).isZero();
		assertThat(this.v2.sendTo("GET /v2/members", "").statusCode()).isEqualTo(200);
		assertThat(this.v2.sendTo("DELETE /v2/members/1", "").statusCode()).isEqualTo(401);
		assertThat(this.v2.sendTo("GET /v2/auth/enable", "").statusCode()).isEqualTo(404);
	}

	@ParameterizedTest
	@ValueSource(strings = { "old/service/db/", "old/service/db" })
	void roleCanBeLimitedToADirectory(String prefix) {
		enableAuth(prefix, "READWRITE");
		logIn("user:pass");
		assertThat(this.v2.send("GET /service/db").statusCode()).isEqualTo(404);
		this.v2.run("PUT /service/db/members/a?ttl=5", "POST /service/db", "GET /service/db?recursive=true");
		assertRefused("GET /", "GET /service", "PUT /service/other", "GET /?wait=true&recursive=true",
				"DELETE /service?recursive=true", "PUT /service/db/%2E%2E/other");
		Iterator<String> changes = this.v2.watch("/service/db?recursive=true");
		this.v2.run("DELETE /service/db?recursive=true");
		assertThat(changes.next()).isEqualTo("delete /service/db");
	}

	@Test
	void deletionHasItsActionIfTheUserMayNotWriteTheParent() {
		enableAuth("old/lock", "READWRITE");
		logIn("user:pass");
		this.v2.run("PUT /lock?ttl=50", "DELETE /lock", "PUT /lock?value=1", "DELETE /lock?prevValue=1");
		assertThat(this.v2.send("GET /lock").statusCode()).isEqualTo(404);
		assertThat(Stream.generate(this.v2.watch("/lock?stream=true&waitIndex=1")::next).limit(4))
			.containsExactly("set /lock", "delete /lock", "set /lock", "compareAndDelete /lock");
		this.v2.advance(11);
		await("no key").until(() -> this.v2.server.status().keys() == 0);
	}

	@ParameterizedTest
	@ValueSource(strings = { "old/top/mine/", "old/top/mine" })
	void parentsAboveARoleAreCheckedAndCreated(String prefix) {
		this.v2.run("PUT /top");
		enableAuth(prefix, "READWRITE");
		logIn("user:pass");
		assertThat(this.v2.send("PUT /top/mine/a").body()).contains("\"errorCode\":104");
		logIn("root:pass");
		this.v2.run("DELETE /top");
		Iterator<String> changes = this.v2.watch("/top?recursive=true&stream=true");
		logIn("user:pass");
		this.v2.run("PUT /top/mine/a");
		logIn("root:pass");
		this.v2.run("DELETE /top?recursive=true");
		assertThat(List.of(changes.next(), changes.next())).containsExactly("set /top/mine/a", "delete /top");
	}

	@Test
	void writerCreatesTheParentDirectoriesThatItHasPermissionFor() {
		auth("role/add", "{'name':'db'}");
		grant("db", "old/service/db/", "WRITE");
		enableAuth("old/", "READ", "db");
		logIn("user:pass");
		this.v2.run("PUT /service/db/members/a", "DELETE /service/db/members/a", "GET /service/db/members");
	}

	@Test
	void loginLastsUntilThePasswordChanges() {
		enableAuth("old/", "READWRITE");
		logIn("user:pass");
		this.v2.run("PUT /a", "GET /a", "DELETE /a");
		assertThat(this.calls).containsOnlyOnce("Authenticate");
		this.v2.headers.put("Authorization",
				JsonParser.parseString(auth("authenticate", "{'name':'root','password':'pass'}"))
					.getAsJsonObject()
					.get("token")
					.getAsString());
		auth("user/changepw", "{'name':'user','password':'new'}");
		logIn("user:pass");
		assertRefused("GET /");
		logIn("user:new");
		this.v2.run("GET /");
	}

	@Test
	void credentialsAreIgnoredWithoutAuth() {
		logIn("any:one");
		this.v2.run("PUT /a?ttl=5", "GET /a?wait=true&waitIndex=1");
	}

	@Test
	void interceptorsCanRefuse() {
		try (V2Server guarded = new V2Server(KvInterceptors.readOnly(),
				KvInterceptors.deny(List.of("etcdserverpb.Watch/*")))) {
			guarded.run("GET /");
			assertThat(guarded.send("PUT /a").statusCode()).isEqualTo(401);
			assertThat(guarded.send("GET /a?wait=true").statusCode()).isEqualTo(401);
		}
	}

	@Test
	void aDirectoryWithGuardedKeysCanNeitherBeDeletedNorExpire() {
		try (V2Server guarded = new V2Server(KvInterceptors.guard((effect) -> !effect.writes("old/app/secret/")))) {
			assertThat(guarded.send("PUT /app?dir=true").statusCode()).isEqualTo(201);
			assertThat(guarded.send("PUT /app/open?dir=true&ttl=600").statusCode()).isEqualTo(201);
			for (String request : List.of("PUT /app/secret/k", "DELETE /app?recursive=true",
					"PUT /app?dir=true&prevExist=true&ttl=1")) {
				assertThat(guarded.send(request).statusCode()).as(request).isEqualTo(401);
			}
		}
	}

	@Test
	void pagesOfOtherOriginsAreRefused() {
		this.v2.headers.put("Origin", "http://evil.example");
		assertThat(this.v2.send("POST /a").statusCode()).isEqualTo(403);
		assertThat(this.calls).doesNotContain("Txn");
	}

	/** The command allows all origins by default. */
	@ParameterizedTest
	@ValueSource(strings = { "http://other.example", "*" })
	void reboundHostNamesAreRefused(String origin) throws IOException {
		try (V2Server named = new V2Server(KvServerOptions.builder().advertisedUrls(List.of("http://kv.example:2379")),
				HttpAccess.of(List.of(origin), List.of("*", "listed.example")))) {
			for (String line : List.of("GET /v2/keys/?recursive=true", "HEAD /v2/keys/", "PUT /v2/keys/a",
					"GET /v2/keys/?wait=true", "GET /%762/keys/", "GET /v2/members", "GET /v2/machines",
					"GET /v2/stats/self")) {
				assertThat(status(named, line, "evil.example:2379")).as(line).isEqualTo("421");
			}
			for (String host : List.of("evil\r\nUser-Agent: Mozilla/5.0", "evil\r\nAccept-Language: *",
					"localhost.evil.example\r\nSec-Fetch-Dest: document")) {
				assertThat(status(named, "GET /v2/keys/", host)).as(host).isEqualTo("421");
			}
			for (String host : List.of("etcd:2379", "KV.example:2379", "listed.example", "[::1]:2379", "10.0.0.1",
					"localhost\r\nUser-Agent: Mozilla/5.0")) {
				assertThat(status(named, "GET /v2/keys/", host)).as(host).isEqualTo("200");
			}
			assertThat(status(named, "GET /health", "evil.example")).isEqualTo("200");
		}
	}

	@Test
	void rateLimitIsStatus429() {
		try (V2Server limited = new V2Server(KvInterceptors.rateLimit(1, 1, true, () -> 0))) {
			limited.run("GET /");
			for (String line : List.of("GET /v2/keys/", "PUT /v2/keys/a", "GET /v2/keys/?wait=true",
					"GET /v2/members")) {
				assertThat(limited.sendTo(line, "").statusCode()).as(line).isEqualTo(429);
			}
		}
	}

	@ParameterizedTest
	@CsvSource({ "UNAUTHENTICATED, 401", "PERMISSION_DENIED, 401", "RESOURCE_EXHAUSTED, 429", "INVALID_ARGUMENT, 400",
			"FAILED_PRECONDITION, 400", "UNAVAILABLE, 500" })
	void statusOfAnInterceptorIsTranslated(Status.Code code, int expected) {
		this.withoutToken = code.toStatus();
		assertThat(this.v2.send("PUT /a").statusCode()).isEqualTo(expected);
		assertThat(this.v2.sendTo("GET /v2/stats/self", "").statusCode()).isEqualTo(expected);
	}

	@Test
	void keptTokenDoesNotConfirmAGuessWhileLoginsAreLimited() {
		enableAuth("old/", "READ");
		logIn("user:pass");
		this.v2.run("GET /");
		this.withoutToken = Status.RESOURCE_EXHAUSTED;
		this.v2.run("GET /");
		for (String guess : List.of("user:wrong", "user:pass", "user:pass")) {
			logIn(guess);
			assertThat(this.v2.send("GET /").statusCode()).as(guess).isEqualTo(429);
		}
	}

	private static String status(V2Server target, String line, String host) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), target.server.port())) {
			socket.getOutputStream().write((line + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
			return new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9);
		}
	}

	private void assertRefused(String... lines) {
		for (String line : lines) {
			assertThat(this.v2.send(line).body()).as(line).contains("\"errorCode\":110");
		}
	}

	private void enableAuth(String prefix, String permission, String... roles) {
		for (String name : List.of("root", "user")) {
			auth("user/add", "{'name':'" + name + "','password':'pass'}");
			auth("role/add", "{'name':'" + name + "'}");
			auth("user/grant", "{'user':'" + name + "','role':'" + name + "'}");
		}
		Stream.of(roles).forEach((role) -> auth("user/grant", "{'user':'user','role':'" + role + "'}"));
		grant("user", prefix, permission);
		auth("enable", "{}");
	}

	private void grant(String role, String prefix, String permission) {
		int last = prefix.length() - 1;
		String end = prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
		auth("role/grant", "{'name':'%s','perm':{'permType':'%s','key':'%s','range_end':'%s'}}".formatted(role,
				permission, base64(prefix), base64(end)));

	}

	private String auth(String method, String json) {
		String body = this.v2.sendTo("POST /v3/auth/" + method, json.replace('\'', '"')).body();
		assertThat(body).contains("header");
		return body;
	}

	private void logIn(String credentials) {
		this.v2.headers.put("Authorization", "Basic " + base64(credentials));
	}

	private static String base64(String text) {
		return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
	}

	private <Q, A> ServerCall.Listener<Q> record(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		this.calls.add(String.valueOf(call.getMethodDescriptor().getBareMethodName()));
		if (!this.withoutToken.isOk() && !headers.keys().contains("token")) {
			call.close(this.withoutToken, new Metadata());
			return new ServerCall.Listener<>() {
			};
		}
		return next.startCall(call, headers);
	}

}
