package dev.kvserver.fuzz;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Scanner;
import java.util.Set;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the parts of an input on one connection to a server. When the client has ended,
 * the server must close the connection and release all memory that it has counted for it.
 */
abstract class ClientPortTarget extends FuzzTarget {

	/**
	 * Inputs can enable authentication or raise alarms, which hides code from later ones.
	 */
	private static final int INPUTS_PER_SERVER = 200;

	/** Any bytes may be an incomplete request, so there may never be a response. */
	private static final int SILENCE_MILLIS = 2;

	private static final Set<String> SHARES = Set.of("requests", "responses", "open");

	private KvServer server = open();

	private int inputs;

	private static KvServer open() {
		KvServer server = KvServer.open(KvServerOptions.builder()
			.auth(AuthOptions.builder().bcryptCost(4).build())
			.endpoints(HttpEndpoints.builder().gateway(true).build())
			.port(Loopback.port().eventLoopThreads(1).build())
			.build());
		server.listen();
		Samples.write(server.store());
		return server;
	}

	@Override
	protected void stop() {
		this.server.close();
	}

	private void restart() {
		stop();
		this.server = open();
	}

	@Override
	protected void read(byte[] input) throws IOException {
		if (++this.inputs % INPUTS_PER_SERVER == 0) {
			restart();
		}
		Socket socket = connect();
		try (socket) {
			for (byte[] part : Parts.split(input)) {
				socket.getOutputStream().write(part);
				readUntilSilent(socket);
			}
			socket.shutdownOutput();
			socket.setSoTimeout((int) Samples.TIMEOUT.toMillis());
			socket.getInputStream().transferTo(OutputStream.nullOutputStream());
		}
		catch (SocketException ex) {
			// The server has closed the connection before it had read everything.
		}
		if (!usedMemory().isEmpty()) {
			await("the release of all memory").until(this::usedMemory, List::isEmpty);
		}
	}

	/** Checks that an input gets a response which contains a text. */
	void assertResponse(byte[] input, String expected) throws IOException {
		restart();
		try (Socket socket = connect()) {
			socket.setSoTimeout((int) Samples.TIMEOUT.toMillis());
			for (byte[] part : Parts.split(input)) {
				socket.getOutputStream().write(part);
			}
			Scanner response = new Scanner(socket.getInputStream(), StandardCharsets.ISO_8859_1);
			assertThat(response.findWithinHorizon(expected, 0)).isNotNull();
		}
	}

	private Socket connect() throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.server.port());
		socket.setTcpNoDelay(true);
		return socket;
	}

	private static void readUntilSilent(Socket socket) throws IOException {
		socket.setSoTimeout(SILENCE_MILLIS);
		try {
			socket.getInputStream().transferTo(OutputStream.nullOutputStream());
		}
		catch (SocketTimeoutException ex) {
			// The server waits for more, or is still at work.
		}
	}

	private List<KvMemoryStatus.Share> usedMemory() {
		return ServerInternals.of(this.server)
			.memory()
			.shares()
			.stream()
			.filter((share) -> SHARES.contains(share.name()) && !Objects.equals(share.used(), 0L))
			.toList();
	}

}
