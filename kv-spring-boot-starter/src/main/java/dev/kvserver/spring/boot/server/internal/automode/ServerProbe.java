package dev.kvserver.spring.boot.server.internal.automode;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;

import javax.net.ssl.SSLException;

/** Checks whether a KV Server or an etcd is running. */
final class ServerProbe {

	private static final int TIMEOUT_MILLIS = 2_000;

	/** Limits the response, since an unrelated program may be using the port. */
	private static final int RESPONSE_BYTES_MAX = 1_000;

	private ServerProbe() {
	}

	/**
	 * Requests the version of a server. Blocks for a few seconds at most.
	 * @param url the URL of the server
	 * @return whether a server responds; {@code true} also if the TLS handshake fails
	 */
	static boolean isRunning(String url) {
		try {
			URLConnection connection = URI.create(url + "/version").toURL().openConnection(Proxy.NO_PROXY);
			connection.setConnectTimeout(TIMEOUT_MILLIS);
			connection.setReadTimeout(TIMEOUT_MILLIS);
			try (InputStream body = connection.getInputStream()) {
				return new String(body.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8).contains("etcdserver");
			}
		}
		catch (SSLException ex) {
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

}
