package dev.kvserver.etcd.internal.systemd;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;

/**
 * Sends datagrams to a unix socket, which the JDK does not support. Only works on Linux.
 * Not thread-safe.
 */
public final class UnixDatagrams implements AutoCloseable {

	private final Socket socket;

	private final byte[] target;

	/**
	 * Opens a socket.
	 * @param target the file of the target socket, or {@code @} and an abstract name
	 * @throws IOException if the platform does not support such sockets
	 */
	public UnixDatagrams(String target) throws IOException {
		if (!Epoll.isAvailable()) {
			throw new IOException("No unix sockets for datagrams on this platform", Epoll.unavailabilityCause());
		}
		this.target = (target.startsWith("@") ? "\0" + target.substring(1) : target).getBytes(StandardCharsets.UTF_8);
		this.socket = Socket.newSocketDomainDgram();
	}

	/**
	 * Sends one datagram. May block for a moment.
	 * @param content what to send
	 * @throws IOException if there is no receiver, or it is too large
	 */
	public void send(byte[] content) throws IOException {
		ByteBuffer buffer = ByteBuffer.allocateDirect(content.length).put(content);
		if (this.socket.sendToDomainSocket(buffer, 0, content.length, this.target) != content.length) {
			throw new IOException("Nothing was sent");
		}
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

}
