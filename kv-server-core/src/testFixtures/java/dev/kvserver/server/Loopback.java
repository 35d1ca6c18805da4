package dev.kvserver.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

import dev.kvserver.server.options.PortOptions;

/** Ports of test servers. */
public final class Loopback {

	/** Any free port. */
	public static final List<InetSocketAddress> ANY_PORT = List
		.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

	/** Any free port, with the default options. */
	public static final PortOptions PORT = port().build();

	private Loopback() {
	}

	/** Any free port, with further options. */
	public static PortOptions.Builder port() {
		return PortOptions.builder().addresses(ANY_PORT);
	}

	static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.version(HttpClient.Version.HTTP_1_1)
			.build();
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
	}

}
