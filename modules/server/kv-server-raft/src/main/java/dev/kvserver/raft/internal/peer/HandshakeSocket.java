package dev.kvserver.raft.internal.peer;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;

/**
 * A socket that reads why the other member has rejected it. That member sends its TLS
 * alert and closes the connection while this one may still be writing its part of the
 * handshake. The JDK would then report a broken pipe and never read the alert. So writes
 * do not fail before the first response: the next read reports the end of the connection.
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
