package dev.kvserver.conformance.attack;

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

import dev.kvserver.conformance.attack.HeldState.Layer;
import dev.kvserver.conformance.attack.HeldState.Ports;
import dev.kvserver.conformance.attack.HeldState.Script;
import dev.kvserver.conformance.attack.HeldState.Variant;

/**
 * The states of whole connections: before and in a handshake, in HTTP/2 frames, in HTTP/1
 * and in WebSockets.
 */
final class HeldConnections {

	/** Below the limit of a header. */
	static final int MAX_HEAD_BYTES = 60_000;

	private static final int PIPELINED = 10;

	private HeldConnections() {
	}

	static List<HeldState> all() {
		List<HeldState> states = new ArrayList<>();
		onAnyPort().forEach((state) -> states.add(state.on(Ports.BOTH)));
		states.addAll(gateway());
		states.addAll(webSockets());
		states.add(http1("incomplete message of etcd's Raft",
				(variant) -> incomplete(post("/raft", variant, padded("{}", variant))))
			.on(Ports.PEER));
		return states;
	}

	private static List<HeldState> onAnyPort() {
		return List.of(state("silent connection", Layer.TCP, (variant) -> new byte[0]),
				state("incomplete preface", Layer.TCP, (variant) -> Http1Attacks.bytes("PRI * HTTP/2")),
				state("incomplete TLS record", Layer.TCP, (variant) -> incomplete(tlsRecord())),
				state("incomplete TLS message", Layer.TCP, (variant) -> tlsRecord()),
				state("TLS handshake after the first message", Layer.TCP, (variant) -> clientHello()),
				state("HTTP/2 before the preface", Layer.HTTP2, (variant) -> new byte[0]),
				state("HTTP/2 after the preface", Layer.HTTP2, (variant) -> Frames.preface().toBytes()),
				state("incomplete frame", Layer.HTTP2,
						(variant) -> incomplete(headerBlock(Math.min(variant.bytes(), 16_000)))),
				state("incomplete header block", Layer.HTTP2,
						(variant) -> headerBlock(Math.min(variant.bytes(), MAX_HEAD_BYTES))),
				http1("HTTP/1 after a request", (variant) -> Http1Attacks.bytes(get("/version", variant))),
				http1("incomplete HTTP/1 head", (variant) -> incomplete(Http1Attacks.bytes(get("/version", variant)))),
				http1("incomplete HTTP/1 head of short lines",
						(variant) -> Http1Attacks.bytes("GET /version HTTP/1.1\r\n"
								+ "a:b\r\n".repeat(Math.min(variant.bytes(), MAX_HEAD_BYTES) / 5))),
				http1("unread pages",
						(variant) -> Http1Attacks.bytes("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n".repeat(PIPELINED)))
					.unread());
	}

	private static List<HeldState> gateway() {
		String range = "{\"key\":\"%s\"}".formatted(base64(AttackTests.LARGE));
		String lock = "{\"name\":\"%s\",\"lease\":%d}".formatted(base64(HeldCalls.LOCK), HeldCalls.WAITING_LEASE);
		return List.of(
				http1("incomplete body",
						(variant) -> incomplete(post("/v3/kv/range", variant, padded(range, variant)))),
				http1("gateway watch", (variant) -> chunked("/v3/watch", variant, watch(variant))),
				http1("incomplete message of a gateway watch",
						(variant) -> chunked("/v3/watch", variant, watch(variant).replace("}", ""))),
				http1("unread gateway watch", (variant) -> chunked("/v3/watch", variant, history())).unread(),
				http1("unread gateway range", (variant) -> post("/v3/kv/range", variant, range)).unread(),
				http1("unread gateway snapshot", (variant) -> post("/v3/maintenance/snapshot", variant, "{}")).unread(),
				http1("waiting gateway lock", (variant) -> post("/v3/lock/lock", variant, padded(lock, variant))),
				http1("requests behind a waiting one", (variant) -> join(post("/v3/lock/lock", variant, lock),
						Http1Attacks.bytes("GET /version HTTP/1.1\r\nHost: x\r\n\r\n".repeat(variant.bytes() / 34)))));
	}

	private static List<HeldState> webSockets() {
		return List.of(http1("silent WebSocket", (variant) -> Http1Attacks.bytes(upgrade(variant))),
				http1("WebSocket watch", (variant) -> webSocket(variant, true, watch(variant))),
				http1("incomplete WebSocket frame", (variant) -> incomplete(webSocket(variant, true, watch(variant)))),
				http1("incomplete WebSocket message", (variant) -> webSocket(variant, false, watch(variant))),
				http1("unread WebSocket watch", (variant) -> webSocket(variant, true, history())).unread());
	}

	private static HeldState http1(String name, Function<Variant, byte[]> bytes) {
		return state(name, Layer.HTTP1, bytes);
	}

	private static HeldState state(String name, Layer layer, Function<Variant, byte[]> bytes) {
		return new HeldState(name, Ports.CLIENT, layer, true, bytes.andThen(Script::new));
	}

	/** Without the last byte. */
	static byte[] incomplete(byte[] bytes) {
		return Arrays.copyOf(bytes, bytes.length - 1);
	}

	private static byte[] join(byte[] first, byte[] second) {
		return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
	}

	/** A record of 16,000 bytes with the first half of a ClientHello. */
	private static byte[] tlsRecord() {
		return ByteBuffer.allocate(5 + 16_000)
			.put(new byte[] { 22, 3, 1 })
			.putShort((short) 16_000)
			.putInt((1 << 24) | 32_000)
			.array();
	}

	private static byte[] clientHello() {
		try {
			SSLEngine engine = SSLContext.getDefault().createSSLEngine();
			engine.setUseClientMode(true);
			ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
			return Arrays.copyOf(hello.array(), engine.wrap(ByteBuffer.allocate(0), hello).bytesProduced());
		}
		catch (NoSuchAlgorithmException | SSLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static byte[] headerBlock(int bytes) {
		return Frames.preface()
			.headers(1, Frames.head(Http2Attacks.WATCH, "large", "x".repeat(bytes)), false)
			.toBytes();
	}

	private static String get(String path, Variant variant) {
		return "GET " + path + " HTTP/1.1\r\nHost: x\r\nLarge: " + "x".repeat(Math.min(variant.bytes(), MAX_HEAD_BYTES))
				+ "\r\n\r\n";
	}

	private static byte[] post(String path, Variant variant, String json) {
		return Http1Attacks.post(path, authorization(variant), Http1Attacks.bytes(json));
	}

	/** A body of one chunk, without an end. */
	private static byte[] chunked(String path, Variant variant, String json) {
		return Http1Attacks.bytes("POST " + path + " HTTP/1.1\r\nHost: x\r\n" + authorization(variant)
				+ "\r\nTransfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(json.length()) + "\r\n" + json
				+ "\r\n");
	}

	private static String authorization(Variant variant) {
		return variant.token().isEmpty() ? "A: b" : "Authorization: " + variant.token();
	}

	private static String upgrade(Variant variant) {
		return Http1Attacks.UPGRADE.stripTrailing() + "\r\n" + authorization(variant) + "\r\n\r\n";
	}

	private static byte[] webSocket(Variant variant, boolean last, String text) {
		return webSocket(upgrade(variant), last, text);
	}

	/** The upgrade and one text frame, whose mask is 0. */
	static byte[] webSocket(String upgrade, boolean last, String text) {
		ByteBuffer frame = ByteBuffer.allocate(14 + text.length()).put((byte) (last ? 0x81 : 0x01));
		if (text.length() < 126) {
			frame.put((byte) (0x80 | text.length()));
		}
		else if (text.length() < 1 << 16) {
			frame.put((byte) (0x80 | 126)).putShort((short) text.length());
		}
		else {
			frame.put((byte) (0x80 | 127)).putLong(text.length());
		}
		frame.putInt(0).put(Http1Attacks.bytes(text));
		return join(Http1Attacks.bytes(upgrade), Arrays.copyOf(frame.array(), frame.position()));
	}

	/** The object with a large field that no request has. */
	static String padded(String json, Variant variant) {
		return "{\"x\":\"" + "x".repeat(variant.bytes()) + (json.equals("{}") ? "\"" : "\",") + json.substring(1);
	}

	/** A request for a watcher of a large key. */
	static String watch(Variant variant) {
		return "{\"create_request\":{\"key\":\"%s\"}}".formatted("eHh4".repeat(variant.bytes() / 4));
	}

	/** A request for a watcher that receives a large event at once. */
	static String history() {
		return "{\"create_request\":{\"key\":\"%s\",\"start_revision\":1}}".formatted(base64(AttackTests.LARGE));
	}

	static String base64(String text) {
		return Base64.getEncoder().encodeToString(Http1Attacks.bytes(text));
	}

}
