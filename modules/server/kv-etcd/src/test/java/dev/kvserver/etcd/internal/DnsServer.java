package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A DNS server with SRV records. */
final class DnsServer implements AutoCloseable {

	private static final String PROPERTY = "java.naming.provider.url";

	private static final int HEADER_BYTES = 12;

	private static final int NO_SUCH_NAME = 3;

	private static final short SRV = 33;

	private final Map<String, List<String>> records;

	private final DatagramSocket socket;

	/**
	 * Starts the server.
	 * @param records the targets by name, each as {@code host:port}
	 */
	DnsServer(Map<String, List<String>> records) throws IOException {
		this.records = records;
		this.socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
		Thread thread = new Thread(this::serve, "dns");
		thread.setDaemon(true);
		thread.start();
	}

	/** Makes JNDI use this server until it is closed. */
	void use() {
		System.setProperty(PROPERTY, "dns://127.0.0.1:" + this.socket.getLocalPort());
	}

	private void serve() {
		DatagramPacket packet = new DatagramPacket(new byte[512], 512);
		try {
			while (true) {
				this.socket.receive(packet);
				byte[] response = respond(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
				this.socket.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
				packet.setLength(512);
			}
		}
		catch (SocketException ex) {
			// The server was closed.
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private byte[] respond(ByteBuffer query) {
		short id = query.getShort();
		query.position(HEADER_BYTES);
		StringBuilder name = new StringBuilder();
		for (int length = query.get(); length > 0; length = query.get()) {
			byte[] label = new byte[length];
			query.get(label);
			name.append(name.isEmpty() ? "" : ".").append(new String(label, StandardCharsets.US_ASCII));
		}
		int questionEnd = query.position() + 2 * Short.BYTES;
		List<String> targets = this.records.getOrDefault(name.toString(), List.of());
		ByteBuffer response = ByteBuffer.allocate(512);
		response.putShort(id).putShort((short) (0x8400 | (targets.isEmpty() ? NO_SUCH_NAME : 0)));
		response.putShort((short) 1).putShort((short) targets.size()).putInt(0);
		response.put(query.duplicate().limit(questionEnd).position(HEADER_BYTES));
		for (String target : targets) {
			String[] parts = target.split(":", -1);
			byte[] host = parts[0].getBytes(StandardCharsets.US_ASCII);
			response.putShort((short) (0xc000 | HEADER_BYTES)).putShort(SRV).putShort((short) 1).putInt(0);
			// Priority, weight, port, and a host with a single label.
			response.putShort((short) (3 * Short.BYTES + host.length + 2)).putInt(0);
			response.putShort((short) Integer.parseInt(parts[1])).put((byte) host.length).put(host).put((byte) 0);
		}
		return Arrays.copyOf(response.array(), response.position());
	}

	@Override
	public void close() {
		System.clearProperty(PROPERTY);
		this.socket.close();
	}

}
