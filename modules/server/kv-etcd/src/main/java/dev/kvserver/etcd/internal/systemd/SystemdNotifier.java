package dev.kvserver.etcd.internal.systemd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.Nullable;

/** Notifies systemd that the server is ready. */
public final class SystemdNotifier {

	/** The environment variable with the socket of systemd. */
	public static final String VARIABLE = "NOTIFY_SOCKET";

	private static final byte[] READY = "READY=1".getBytes(StandardCharsets.US_ASCII);

	private SystemdNotifier() {
	}

	/**
	 * Sends the notice.
	 * @param socket the value of {@link #VARIABLE}, {@code null} if it is not set
	 * @throws IOException if it could not be sent
	 */
	public static void send(@Nullable String socket) throws IOException {
		if (socket != null && !socket.isEmpty()) {
			try (UnixDatagrams datagrams = new UnixDatagrams(socket)) {
				datagrams.send(READY);
			}
		}
	}

}
