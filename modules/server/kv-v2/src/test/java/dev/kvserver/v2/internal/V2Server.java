package dev.kvserver.v2.internal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ServerInterceptor;

import static org.assertj.core.api.Assertions.assertThat;

/** A server in memory with the v2 API, whose time only passes on demand. */
final class V2Server implements Clock, AutoCloseable {

	static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final AtomicLong nanos = new AtomicLong();

	private final List<Runnable> sleepers = new CopyOnWriteArrayList<>();

	final KvServer server;

	final KvV2Api api;

	/** Sent with each request. */
	final Map<String, String> headers = new ConcurrentHashMap<>();

	V2Server(ServerInterceptor... interceptors) {
		this(KvServerOptions.builder(), interceptors);
	}

	V2Server(KvServerOptions.Builder options, ServerInterceptor... interceptors) {
		this(options, HttpAccess.SAME_ORIGIN, interceptors);
	}

	V2Server(KvServerOptions.Builder options, HttpAccess access, ServerInterceptor... interceptors) {
		PortOptions port = PortOptions.builder()
			.httpAccess(access)
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		this.server = KvServer
			.open(options.port(port).clock(this).auth(AuthOptions.builder().bcryptCost(4).build()).build());
		this.api = KvV2Api.start(this.server, "old/");
		ServerInternals.of(this.server).setHttpModules(new HttpModules(null, List.of(this.api)));
		this.server.listen(KvServerExtensions.builder().interceptors(List.of(interceptors)).build());
	}

	/** Sends a request like {@code PUT /a?value=1}. Paths are below {@code /v2/keys}. */
	HttpResponse<String> send(String line) {
		return sendTo(line.replaceFirst(" ", " /v2/keys"), "");
	}

	HttpResponse<String> sendTo(String line, String body) {
		return HTTP.sendAsync(request(line, body), HttpResponse.BodyHandlers.ofString()).join();
	}

	/** Sends requests that have to succeed. */
	void run(String... lines) {
		for (String line : lines) {
			HttpResponse<String> response = send(line);
			assertThat(response.statusCode()).as(line + ": " + response.body()).isBetween(200, 201);
		}
	}

	JsonObject node(String line) {
		return JsonParser.parseString(send(line).body()).getAsJsonObject().getAsJsonObject("node");
	}

	List<String> children(String path) {
		return node("GET " + path).getAsJsonArray("nodes")
			.asList()
			.stream()
			.map((node) -> node.getAsJsonObject().get("key").getAsString())
			.toList();
	}

	/** Returns the changes as action and key, once the watch exists. */
	Iterator<String> watch(String target) {
		return HTTP.sendAsync(request("GET /v2/keys" + target + "&wait=true", ""), HttpResponse.BodyHandlers.ofLines())
			.join()
			.body()
			.map((line) -> JsonParser.parseString(line).getAsJsonObject())
			.map((change) -> change.get("action").getAsString() + " "
					+ change.getAsJsonObject("node").get("key").getAsString())
			.iterator();
	}

	private HttpRequest request(String line, String body) {
		String[] parts = line.split(" ", 2);
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://localhost:" + this.server.port() + parts[1]))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.timeout(TIMEOUT)
			.method(parts[0], HttpRequest.BodyPublishers.ofString(body));
		this.headers.forEach(request::header);
		return request.build();
	}

	void put(String key, String value) {
		this.server.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	void advance(int seconds) {
		this.nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
		this.sleepers.forEach(Runnable::run);
	}

	@Override
	public long nanoTime() {
		return this.nanos.get();
	}

	@Override
	public Instant now() {
		return Instant.parse("2030-01-01T00:00:00Z").plusNanos(nanoTime());
	}

	@Override
	public Runnable onMove(Runnable listener) {
		this.sleepers.add(listener);
		return () -> this.sleepers.remove(listener);
	}

	@Override
	public void close() {
		this.api.close();
		this.server.close();
	}

}
