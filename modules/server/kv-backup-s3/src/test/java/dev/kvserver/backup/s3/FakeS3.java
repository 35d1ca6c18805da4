package dev.kvserver.backup.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import com.sun.net.httpserver.HttpServer;
import dev.kvserver.backup.BackupStore;

/** An endpoint on the loopback interface, whose responses a test chooses. */
final class FakeS3 implements AutoCloseable {

	/** The method, the URI and the header Authorization of each request. */
	final List<String> requests = new CopyOnWriteArrayList<>();

	private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

	FakeS3(Function<String, Response> responses) throws IOException {
		this.server.createContext("/", (exchange) -> {
			try (exchange) {
				exchange.getRequestBody().readAllBytes();
				String request = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
						+ exchange.getRequestHeaders().getFirst("Authorization");
				this.requests.add(request);
				Response response = responses.apply(request);
				byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
				response.headers().forEach(exchange.getResponseHeaders()::add);
				exchange.sendResponseHeaders(response.status(), (body.length > 0) ? body.length : -1);
				exchange.getResponseBody().write(body);
			}
		});
		this.server.start();
	}

	String url() {
		return "http://localhost:" + this.server.getAddress().getPort();
	}

	String location() {
		return "s3://bucket/kv?region=us-east-1&endpoint=" + url();
	}

	BackupStore open() {
		return S3Location.parse(location()).withCredentials("id", "secret").open();
	}

	@Override
	public void close() {
		this.server.stop(0);
	}

	record Response(int status, String body, Map<String, String> headers) {

		static Response ok(String body) {
			return new Response(200, body, Map.of());
		}

		static Response error(int status, String code) {
			return new Response(status, "<Error><Code>" + code + "</Code></Error>", Map.of());
		}

	}

}
