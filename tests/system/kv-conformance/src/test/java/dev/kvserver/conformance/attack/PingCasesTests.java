package dev.kvserver.conformance.attack;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** After how many early pings a client is disconnected, and with which error. */
@Tag("real-etcd")
class PingCasesTests {

	private static final int GOAWAY = 7;

	private static final int TIMEOUT_MILLIS = 30_000;

	@Test
	void connectionEndsAtTheSamePing() throws IOException {
		try (ServerUnderTest etcd = EtcdProcess.startFast(EtcdBinary.reference());
				ServerUnderTest ours = Candidates.start(false)) {
			List<String> three = ping(etcd.port(), 3, 3);
			assertThat(ping(ours.port(), 3, 3)).isEqualTo(three).containsOnly("acknowledged");
			List<String> four = ping(etcd.port(), 4, Integer.MAX_VALUE);
			assertThat(ping(ours.port(), 4, Integer.MAX_VALUE)).isEqualTo(four).contains("11 too_many_pings");
		}
	}

	/**
	 * Returns the responses to pings, up to a maximum or to the end of the connection.
	 */
	private static List<String> ping(int port, int pings, int max) throws IOException {
		Frames frames = Frames.preface();
		for (int i = 0; i < pings; i++) {
			frames.add(Frames.PING, 0, 0, new byte[8]);
		}
		List<String> answers = new ArrayList<>();
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.setSoTimeout(TIMEOUT_MILLIS);
			socket.getOutputStream().write(frames.toBytes());
			DataInputStream in = new DataInputStream(socket.getInputStream());
			while (answers.size() < max) {
				int head = in.readInt();
				boolean acknowledged = in.readByte() == 1;
				in.readInt();
				ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(head >>> 8));
				if ((head & 0xff) == GOAWAY) {
					int code = payload.getInt(4);
					answers.add(code + " " + StandardCharsets.US_ASCII.decode(payload.position(8)));
				}
				else if ((head & 0xff) == Frames.PING && acknowledged) {
					answers.add("acknowledged");
				}
			}
		}
		catch (EOFException | SocketException ex) {
			// The server has closed the connection.
		}
		return answers;
	}

}
