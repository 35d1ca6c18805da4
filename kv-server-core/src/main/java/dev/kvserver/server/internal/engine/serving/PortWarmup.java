package dev.kvserver.server.internal.engine.serving;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the port after it was opened, so that the classes that serve connections
 * are already loaded when the first client connects. Sends a request without a valid
 * method, which is rejected and not counted, and a ping. Only done once per JVM.
 */
final class PortWarmup {

	private static final Logger logger = LoggerFactory.getLogger(PortWarmup.class);

	private static final int TIMEOUT_MILLIS = 1_000;

	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

	/**
	 * Settings, a larger window, a request with a Huffman-encoded authority, and a ping.
	 */
	private static final byte[] FRAMES = HexFormat.of()
		.parseHex("00000604000000000000040000ffff" + "0000040800000000000000ffff" + "0000110105000000018386"
				+ "84418cf1e3c2e5f23a6ba0ab90f4ff" + "0000080600000000000000000000000000");

	private static final byte PING = 6;

	private static final byte ACK = 1;

	private static final AtomicBoolean CONNECTED = new AtomicBoolean();

	private PortWarmup() {
	}

	/**
	 * Makes the connection, unless there was one before. Blocks until the ping was
	 * acknowledged, or until a timeout, which is ignored.
	 * @param address an address of the port without TLS
	 */
	static void make(InetSocketAddress address) {
		if (CONNECTED.compareAndSet(false, true) && !ping(address, TIMEOUT_MILLIS)) {
			logger.debug("The port on {} did not respond to the first connection", address);
		}
	}

	/** Whether the port acknowledged an HTTP/2 ping in time. */
	static boolean ping(InetSocketAddress address, int timeoutMillis) {
		InetAddress host = address.getAddress();
		boolean all = host == null || host.isAnyLocalAddress();
		try (Socket socket = new Socket()) {
			socket.setSoTimeout(timeoutMillis);
			socket.connect(new InetSocketAddress(all ? InetAddress.getLoopbackAddress() : host, address.getPort()),
					timeoutMillis);
			socket.getOutputStream()
				.write(ByteBuffer.allocate(PREFACE.length + FRAMES.length).put(PREFACE).put(FRAMES).array());
			awaitAck(new DataInputStream(socket.getInputStream()));
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

	private static void awaitAck(DataInputStream in) throws IOException {
		boolean acknowledged = false;
		while (!acknowledged) {
			int length = in.readUnsignedByte() << Short.SIZE | in.readUnsignedShort();
			byte type = in.readByte();
			byte flags = in.readByte();
			acknowledged = type == PING && flags == ACK;
			in.skipNBytes(Integer.BYTES + length);
		}
	}

}
