package dev.kvserver.statefulset;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The name server (RFC 1035) of a headless Service that publishes the addresses of pods
 * before they are ready. It runs until the JVM ends. Thread-safe.
 */
final class ClusterDns {

	private static final String DOMAIN = ".default.svc.cluster.local";

	static final String SERVICE = "app" + DOMAIN;

	private static final int HEADER_BYTES = 12;

	private static final short TYPE_A = 1;

	private static final short CLASS_INTERNET = 1;

	/** An authoritative response of a server that offers recursion. */
	private static final int RESPONSE = 0x8580;

	private static final int NO_SUCH_NAME = 3;

	/** Points to the name in the question. */
	private static final short SAME_NAME = (short) (0xc000 | HEADER_BYTES);

	private final Map<String, InetAddress> addresses = new ConcurrentHashMap<>();

	ClusterDns(String address) throws IOException {
		DatagramSocket socket = new DatagramSocket(new InetSocketAddress(address, 53));
		new Thread(() -> serve(socket), "dns").start();
	}

	/** Returns the full name of a pod, whose Service has the name of its StatefulSet. */
	static String host(String pod) {
		return pod + "." + pod.substring(0, pod.lastIndexOf('-')) + DOMAIN;
	}

	void add(String pod, InetAddress address) {
		this.addresses.put(host(pod), address);
	}

	void remove(String pod) {
		this.addresses.remove(host(pod));
	}

	private void serve(DatagramSocket socket) {
		try (socket) {
			while (true) {
				DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
				socket.receive(packet);
				packet.setLength(respond(ByteBuffer.wrap(packet.getData())));
				socket.send(packet);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Turns a query into its response, and returns the length of that. */
	private int respond(ByteBuffer message) {
		List<InetAddress> found = find(name(message.position(HEADER_BYTES)));
		List<InetAddress> answers = (message.getShort() == TYPE_A) ? found : List.of();
		message.putShort(CLASS_INTERNET)
			.putShort(2, (short) (RESPONSE | (found.isEmpty() ? NO_SUCH_NAME : 0)))
			.putShort(6, (short) answers.size())
			.putInt(8, 0);
		for (InetAddress address : answers) {
			message.putShort(SAME_NAME).putShort(TYPE_A).putShort(CLASS_INTERNET).putInt(0);
			message.putShort((short) 4).put(address.getAddress());
		}
		return message.position();
	}

	private static String name(ByteBuffer message) {
		StringJoiner name = new StringJoiner(".");
		for (int length = message.get(); length > 0; length = message.get()) {
			byte[] label = new byte[length];
			message.get(label);
			name.add(new String(label, US_ASCII));
		}
		return name.toString();
	}

	private List<InetAddress> find(String name) {
		return this.addresses.entrySet()
			.stream()
			.filter((each) -> name.equals(SERVICE) ? each.getKey().endsWith("." + SERVICE) : name.equals(each.getKey()))
			.map(Map.Entry::getValue)
			.toList();
	}

}
