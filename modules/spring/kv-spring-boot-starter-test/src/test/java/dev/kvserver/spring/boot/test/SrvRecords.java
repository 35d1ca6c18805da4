package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A DNS server with the SRV records of one name, which are ports of localhost. */
final class SrvRecords implements AutoCloseable {

	private static final String PROPERTY = "java.naming.provider.url";

	private static final int HEADER_BYTES = 12;

	private static final int NO_SUCH_NAME = 3;

	private static final short SRV = 33;

	private static final byte[] LOCALHOST = "\11localhost\0".getBytes(StandardCharsets.US_ASCII);

	private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

	private final String name;

	private final List<Integer> ports;

	SrvRecords(String name, List<Integer> ports) throws IOException {
		this.name = name;
		this.ports = ports;
	}

	/** Starts the server, and makes JNDI use it until it is closed. */
	void use() {
		new Thread(this::serve, "dns").start();
		System.setProperty(PROPERTY, "dns://127.0.0.1:" + this.socket.getLocalPort());
	}

	private void serve() {
		try {
			while (true) {
				DatagramPacket packet = new DatagramPacket(new byte[512], 512);
				this.socket.receive(packet);
				packet.setLength(respond(ByteBuffer.wrap(packet.getData())));
				this.socket.send(packet);
			}
		}
		catch (IOException ex) {
			// The server was closed.
		}
	}

	/** Changes a query into its response, and returns the length. */
	private int respond(ByteBuffer message) {
		message.position(HEADER_BYTES);
		StringBuilder asked = new StringBuilder();
		for (int length = message.get(); length > 0; length = message.get()) {
			byte[] label = new byte[length];
			message.get(label);
			asked.append(new String(label, StandardCharsets.US_ASCII)).append('.');
		}
		// The question ends with its type and class.
		message.position(message.position() + 2 * Short.BYTES);
		List<Integer> answers = (this.name + ".").contentEquals(asked) ? this.ports : List.of();
		// The flags and the numbers of records in the header.
		message.putShort(2, (short) (0x8400 | (answers.isEmpty() ? NO_SUCH_NAME : 0)));
		message.putShort(6, (short) answers.size()).putInt(8, 0);
		for (int port : answers) {
			message.putShort((short) (0xc000 | HEADER_BYTES)).putShort(SRV).putShort((short) 1).putInt(0);
			// Length, priority, weight, port and host.
			message.putShort((short) (3 * Short.BYTES + LOCALHOST.length)).putInt(0);
			message.putShort((short) port).put(LOCALHOST);
		}
		return message.position();
	}

	@Override
	public void close() {
		System.clearProperty(PROPERTY);
		this.socket.close();
	}

}
