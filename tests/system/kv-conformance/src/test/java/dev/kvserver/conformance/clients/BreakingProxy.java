package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.google.common.io.ByteStreams;

/** A TCP proxy that closes its first connection after some bytes from the server. */
final class BreakingProxy implements AutoCloseable {

	private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

	private final ExecutorService threads = Executors.newCachedThreadPool();

	BreakingProxy(String host, int port, long bytes) throws IOException {
		this.threads.execute(() -> accept(host, port, bytes));
	}

	String url() {
		return "http://127.0.0.1:" + this.socket.getLocalPort();
	}

	private void accept(String host, int port, long bytes) {
		try {
			for (long limit = bytes; !this.socket.isClosed(); limit = Long.MAX_VALUE) {
				Socket client = this.socket.accept();
				Socket server = new Socket(host, port);
				copy(client, server, Long.MAX_VALUE);
				copy(server, client, limit);
			}
		}
		catch (IOException ex) {
			// The proxy was closed.
		}
	}

	private void copy(Socket from, Socket to, long maxBytes) {
		this.threads.execute(() -> {
			try (from; to) {
				to.setTcpNoDelay(true);
				ByteStreams.limit(from.getInputStream(), maxBytes).transferTo(to.getOutputStream());
			}
			catch (IOException ex) {
				// The other direction has closed the sockets.
			}
		});
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
		this.threads.shutdown();
	}

}
