package dev.kvserver.testing;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Tries the keepalive policy of a gRPC server. */
public final class Pings {

	private static final int PING = 6;

	private static final int GOAWAY = 7;

	private Pings() {
	}

	/**
	 * Sends ten pings at once, without a call, and returns the text of the GOAWAY frame
	 * or "all are acknowledged". Writes the frames itself, since grpc-java waits ten
	 * seconds between its pings.
	 */
	public static String answerOf(int port) throws IOException {
		int pings = 10;
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.setSoTimeout(30_000);
			String settings = "\0\0\0\4\0\0\0\0\0";
			String ping = "\0\0\10\6\0\0\0\0\0any-data";
			socket.getOutputStream()
				.write(("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + settings + ping.repeat(pings))
					.getBytes(StandardCharsets.US_ASCII));
			DataInputStream input = new DataInputStream(socket.getInputStream());
			while (pings > 0) {
				int lengthAndType = input.readInt();
				input.skipNBytes(5);
				String payload = new String(input.readNBytes(lengthAndType >>> 8), StandardCharsets.US_ASCII);
				if ((lengthAndType & 0xff) == GOAWAY) {
					return payload;
				}
				pings -= ((lengthAndType & 0xff) == PING) ? 1 : 0;
			}
			return "all are acknowledged";
		}
	}

}
