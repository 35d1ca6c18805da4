package dev.kvserver.raft.internal.member;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.raft.internal.port.PeerMember;

/**
 * The response to an HTTP request to the peer port of a member. The JDK's {@code
 * HttpClient} is not used, since it rejects host names with underscores.
 *
 * @param statusCode the status
 * @param memberId the id of the member in hexadecimal; empty if it is missing
 * @param clusterId the ID of the member's cluster, in the same format
 * @param body the content; empty unless the status is 200
 */
record PeerResponse(int statusCode, String memberId, String clusterId, String body) {

	/** Limits the response, since an unrelated program may be listening at the URL. */
	private static final int MAX_BODY_BYTES = 1 << 20;

	/**
	 * Sends a GET on a thread of its own.
	 * @param sockets used for {@code https}
	 * @param timeout the time after which the result fails
	 */
	static CompletableFuture<PeerResponse> request(String url, SSLSocketFactory sockets, Duration timeout) {
		CompletableFuture<PeerResponse> response = new CompletableFuture<>();
		DaemonThreads.create("kv-bootstrap", () -> {
			try {
				response.complete(get(url, sockets, (int) timeout.toMillis()));
			}
			catch (IOException | RuntimeException ex) {
				response.completeExceptionally(ex);
			}
		}).start();
		return response.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	private static PeerResponse get(String url, SSLSocketFactory sockets, int timeoutMillis) throws IOException {
		// The JDK does not unescape the zone of an IPv6 address.
		HttpURLConnection connection = (HttpURLConnection) URI.create(url.replace("%25", "%"))
			.toURL()
			.openConnection(Proxy.NO_PROXY);
		if (connection instanceof HttpsURLConnection secure) {
			secure.setSSLSocketFactory(sockets);
		}
		connection.setConnectTimeout(timeoutMillis);
		connection.setReadTimeout(timeoutMillis);
		connection.setInstanceFollowRedirects(false);
		connection.setRequestProperty("Connection", "close");
		try {
			int status = connection.getResponseCode();
			return new PeerResponse(status, header(connection, PeerMember.MEMBER_ID),
					header(connection, PeerMember.CLUSTER_ID),
					(status == HttpURLConnection.HTTP_OK) ? body(connection) : "");
		}
		finally {
			connection.disconnect();
		}
	}

	private static String header(HttpURLConnection connection, String name) {
		return Objects.requireNonNullElse(connection.getHeaderField(name), "");
	}

	private static String body(HttpURLConnection connection) throws IOException {
		try (InputStream in = connection.getInputStream()) {
			return new String(in.readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8);
		}
	}

}
