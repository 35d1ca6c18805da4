package dev.kvserver.raft.internal.peer;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;

/**
 * A socket that lets this member read why the other member has rejected the handshake.
 * The other member sends its TLS alert and closes the connection while this member may
 * still be writing its part of the handshake. The JDK would then report a broken pipe and
 * never read the alert. So write failures are ignored until the first response, and the
 * next read reports the alert or the closed connection.
 */
final class HandshakeSocket extends Socket {

	private volatile boolean accepted;

	HandshakeSocket() {
		super(Proxy.NO_PROXY);
	}

	/** Called when the other member has responded. */
	void accepted() {
		this.accepted = true;
	}

	@Override
	public OutputStream getOutputStream() throws IOException {
		return new FilterOutputStream(super.getOutputStream()) {

			@Override
			public void write(byte[] bytes, int offset, int length) throws IOException {
				try {
					this.out.write(bytes, offset, length);
				}
				catch (SocketException ex) {
					if (HandshakeSocket.this.accepted) {
						throw ex;
					}
				}
			}

		};
	}

}
