package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

import dev.kvserver.server.failure.PortException;

/**
 * Removes stale unix sockets. A server that was killed leaves its socket file behind,
 * which prevents the next server from listening.
 */
final class UnixSocket {

	private UnixSocket() {
	}

	/**
	 * Deletes a socket file that is no longer in use. Blocks.
	 * @param file the path of the socket
	 * @param loops the port's event loops
	 * @throws PortException if the path is another kind of file, if the socket is in use,
	 * or if unix sockets are not available
	 */
	static void prepare(Path file, EventLoops loops) {
		if (!loops.isEpoll()) {
			throw new PortException("Unix sockets, such as " + file + ", need the epoll transport, which is not in use",
					null);
		}
		try {
			if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
				return;
			}
			if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isOther()) {
				throw new PortException("Failed to bind to " + file + ": it exists and is not a socket", null);
			}
			if (isInUse(file)) {
				throw PortException.inUse("Failed to bind to " + file);
			}
			Files.delete(file);
		}
		catch (IOException ex) {
			throw PortException.of("Failed to bind to " + file, ex);
		}
	}

	private static boolean isInUse(Path file) throws IOException {
		try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
			return channel.connect(UnixDomainSocketAddress.of(file));
		}
		catch (ConnectException ex) {
			return false;
		}
	}

}
