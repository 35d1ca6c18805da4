package dev.kvserver.raft.internal.peer;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/**
 * The gRPC service between members. Its messages are byte arrays, since
 * {@link PeerMessage} encodes and decodes them.
 */
final class PeerMethods {

	static final String SERVICE = "dev.kvserver.raft.Peer";

	/**
	 * The maximum size of a message. It must be larger than a batch of entries and one
	 * more request.
	 */
	static final int MAX_MESSAGE_BYTES = 16 << 20;

	/** Streams ordered messages in both directions. */
	static final MethodDescriptor<byte[], byte[]> MESSAGES = method(MethodType.BIDI_STREAMING, "Messages");

	/** Transfers the whole state of the leader. */
	static final MethodDescriptor<byte[], byte[]> SNAPSHOT = method(MethodType.SERVER_STREAMING, "Snapshot");

	/**
	 * Opens a call in the reverse direction: the gRPC client takes the role of the server
	 * in {@link #MESSAGES} or {@link #SNAPSHOT}.
	 */
	static final MethodDescriptor<byte[], byte[]> CALL_BACK = method(MethodType.BIDI_STREAMING, "CallBack");

	/** The header that identifies the call back request that a call responds to. */
	static final Metadata.Key<String> NUMBER = key("x-kv-call-back");

	/** The header with the sender's cluster ID. etcd uses the same name. */
	static final Metadata.Key<String> CLUSTER = key("x-etcd-cluster-id");

	static final Metadata.Key<String> FROM = key("x-server-from");

	/**
	 * The header with the intended receiver's member ID. The receiver checks it, since
	 * the address may now belong to another member.
	 */
	static final Metadata.Key<String> TO = key("x-raft-to");

	/** The header with a member's version. etcd uses the same name. */
	static final Metadata.Key<String> VERSION = key("x-server-version");

	/** The trailer with the kind of a {@link PeerRefusal}. */
	static final Metadata.Key<String> REFUSAL = key("x-kv-refusal");

	/** The {@link Build} of a member. */
	static final Metadata.Key<String> BUILD = key("x-kv-build");

	/**
	 * The header with a random process number, used to detect a second process with the
	 * same member ID.
	 */
	static final Metadata.Key<String> PROCESS = key("x-kv-process");

	private PeerMethods() {
	}

	static Metadata headers(MemberIdentity sender, String version, Build build, long process, long receiver) {
		Metadata headers = new Metadata();
		headers.put(CLUSTER, Long.toHexString(sender.clusterId()));
		headers.put(FROM, Long.toHexString(sender.memberId()));
		headers.put(TO, Long.toHexString(receiver));
		headers.put(VERSION, version);
		headers.put(BUILD, build.encode());
		headers.put(PROCESS, Long.toHexString(process));
		return headers;
	}

	private static Metadata.Key<String> key(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

	private static MethodDescriptor<byte[], byte[]> method(MethodType type, String name) {
		Bytes bytes = new Bytes();
		return MethodDescriptor.newBuilder(bytes, bytes)
			.setType(type)
			.setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
			.build();
	}

	private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

		@Override
		public InputStream stream(byte[] value) {
			return new ByteArrayInputStream(value);
		}

		@Override
		public byte[] parse(InputStream stream) {
			try {
				return stream.readAllBytes();
			}
			catch (IOException ex) {
				throw new UncheckedIOException("Memory cannot fail to be read", ex);
			}
		}

	}

}
