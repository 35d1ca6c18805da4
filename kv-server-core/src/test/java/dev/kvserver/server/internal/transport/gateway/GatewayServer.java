package dev.kvserver.server.internal.transport.gateway;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.PortTransport;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A server, and an HTTP/1 client for it. */
final class GatewayServer implements AutoCloseable {

	private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

	private final KvServer server;

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	GatewayServer(boolean gateway) {
		this(gateway, Loopback.port());
	}

	/** Starts a server with an idle timeout for HTTP connections. */
	GatewayServer(Duration httpIdleTimeout) {
		this(true, Loopback.port().httpIdleTimeout(httpIdleTimeout));
	}

	GatewayServer(PortTransport transport) {
		this(true, Loopback.port().transport(transport));
	}

	private GatewayServer(boolean gateway, PortOptions.Builder port) {
		this.server = KvServer.open(KvServerOptions.builder()
			.auth(AuthOptions.builder().bcryptCost(4).build())
			.endpoints(HttpEndpoints.builder().gateway(gateway).build())
			.port(port.build())
			.build());
		this.server.listen();
	}

	HttpResponse<String> post(String path, String body, String... headers) {
		return send("POST", path, body, headers);
	}

	HttpResponse<String> send(String method, String path, String body, String... headers) {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + path))
			.method(method, HttpRequest.BodyPublishers.ofString(body));
		for (int i = 0; i < headers.length; i += 2) {
			request.header(headers[i], headers[i + 1]);
		}
		try {
			return this.client.send(request.build(), HttpResponse.BodyHandlers.ofString());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	/** Sends a request. The caller can read the response while it arrives. */
	Open open(String path, String body) throws IOException {
		return open(this.server.port(), path, body);
	}

	static Open open(int port, String path, String body) throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
		socket.setSoTimeout(60_000);
		byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
		String head = "POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + bytes.length + "\r\n\r\n";
		socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
		socket.getOutputStream().write(bytes);
		return new Open(socket);
	}

	/** The same, but the body is only sent when the server has read the head. */
	Open openInTwoSteps(String path, String body) throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.server.port());
		socket.setSoTimeout(60_000);
		byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
		String head = "POST %s HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n"
			.formatted(path, bytes.length);
		socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
		Open response = new Open(socket);
		assertThat(response.line()).contains("100 Continue");
		assertThat(response.line()).isEmpty();
		socket.getOutputStream().write(bytes);
		return response;
	}

	/** Waits until the store has a number of keys. */
	void awaitKeys(long count) {
		await().until(this::keys, (keys) -> keys == count);
	}

	/** The number of keys in the store. */
	long keys() throws Exception {
		return this.server.store()
			.range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setCountOnly(true).build())
			.get()
			.getCount();
	}

	KvServer server() {
		return this.server;
	}

	/** Disconnects all clients. The server is closed after the {@link PortLeakCheck}. */
	@Override
	public void close() {
		this.client.shutdownNow();
		ServerInternals.of(this.server).controls().cutConnections();
		PortLeakCheck.closeAfterCheck(this.server::close);
	}

	/** A response that is read line by line. */
	static final class Open implements AutoCloseable {

		private final Socket socket;

		private final BufferedReader reader;

		Open(Socket socket) throws IOException {
			this.socket = socket;
			this.reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
		}

		/** Sends further bytes without waiting for the response. */
		Open send(String ascii) throws IOException {
			this.socket.getOutputStream().write(ascii.getBytes(StandardCharsets.US_ASCII));
			return this;
		}

		/** The next line with JSON in it. */
		String next() throws IOException {
			String line = line();
			while (!line.startsWith("{")) {
				line = line();
			}
			return line;
		}

		String line() throws IOException {
			String line = this.reader.readLine();
			return (line != null) ? line : "{the end}";
		}

		/** The next chunk, which must be ASCII. The head must have been read. */
		String chunk() throws IOException {
			char[] chunk = new char[Integer.parseInt(line(), 16)];
			for (int at = 0; at < chunk.length;) {
				at += this.reader.read(chunk, at, chunk.length - at);
			}
			assertThat(line()).isEmpty();
			return new String(chunk);
		}

		@Override
		public void close() throws IOException {
			this.socket.close();
		}

	}

}
