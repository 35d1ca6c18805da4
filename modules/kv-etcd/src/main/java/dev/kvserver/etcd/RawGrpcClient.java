package dev.kvserver.etcd;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Makes calls over gRPC without a gRPC client, which the command does not have. The
 * frames and messages are encoded here.
 */
final class RawGrpcClient {

	private static final int TIMEOUT_MILLIS = 10_000;

	private static final int DATA = 0;

	private static final int HEADERS = 1;

	private static final int SETTINGS = 4;

	private static final int END_STREAM = 1;

	private static final int END_HEADERS = 4;

	/** POST, http, and an authority in Huffman's code, as clients send them. */
	private static final byte[] FIRST_FIELDS = HexFormat.of().parseHex("8386418cf1e3c2e5f23a6ba0ab90f4ff");

	/** The requests in hexadecimal: key and value are {@code a}. */
	private static final Map<String, String> REQUESTS = new LinkedHashMap<>();

	static {
		REQUESTS.put("KV/Put", "0a0161120161");
		REQUESTS.put("KV/Range", "0a0161");
		REQUESTS.put("KV/Txn", "12080a060a0161120161");
		REQUESTS.put("Lease/LeaseGrant", "083c");
		REQUESTS.put("KV/DeleteRange", "0a0161");
		REQUESTS.put("Maintenance/Status", "");
	}

	private RawGrpcClient() {
	}

	/**
	 * Makes each call once, and waits for the responses.
	 * @param port the port of the server on the loopback interface
	 * @throws IOException if it does not respond
	 */
	static void make(int port) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.setSoTimeout(TIMEOUT_MILLIS);
			DataOutputStream out = new DataOutputStream(socket.getOutputStream());
			out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
			writeFrame(out, SETTINGS, 0, 0, new byte[0]);
			DataInputStream in = new DataInputStream(socket.getInputStream());
			int stream = 1;
			for (Map.Entry<String, String> request : REQUESTS.entrySet()) {
				writeFrame(out, HEADERS, END_HEADERS, stream, fields("/etcdserverpb." + request.getKey()));
				writeFrame(out, DATA, END_STREAM, stream, message(HexFormat.of().parseHex(request.getValue())));
				awaitEnd(in, stream);
				stream += 2;
			}
		}
	}

	private static void writeFrame(DataOutputStream out, int type, int flags, int stream, byte[] content)
			throws IOException {
		out.writeInt(content.length << Byte.SIZE | type);
		out.writeByte(flags);
		out.writeInt(stream);
		out.write(content);
	}

	private static byte[] fields(String path) {
		ByteArrayOutputStream fields = new ByteArrayOutputStream();
		fields.writeBytes(FIRST_FIELDS);
		// The name is the fourth in the table of HPACK, the next one the 31st.
		fields.write(0x44);
		writeText(path, fields);
		fields.write(0x5f);
		writeText("application/grpc", fields);
		fields.write(0x40);
		writeText("te", fields);
		writeText("trailers", fields);
		return fields.toByteArray();
	}

	private static void writeText(String text, ByteArrayOutputStream fields) {
		fields.write(text.length());
		fields.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
	}

	/** Not compressed, and below 256 bytes. */
	private static byte[] message(byte[] request) {
		ByteArrayOutputStream message = new ByteArrayOutputStream();
		message.writeBytes(new byte[] { 0, 0, 0, 0, (byte) request.length });
		message.writeBytes(request);
		return message.toByteArray();
	}

	private static void awaitEnd(DataInputStream in, int stream) throws IOException {
		boolean ended = false;
		while (!ended) {
			int lengthAndType = in.readInt();
			int flags = in.readUnsignedByte();
			ended = in.readInt() == stream && (flags & END_STREAM) != 0;
			in.skipNBytes(lengthAndType >>> Byte.SIZE);
		}
	}

}
