package dev.kvserver.raft.peer;

import java.util.Iterator;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

/** The parts of another member's snapshot. Not thread-safe, except for closing. */
public final class SnapshotParts implements AutoCloseable {

	private final ManagedChannel connection;

	private final Iterator<byte[]> parts;

	SnapshotParts(ManagedChannel connection, Metadata headers) {
		this.connection = connection;
		Channel channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
		this.parts = ClientCalls.blockingServerStreamingCall(channel, PeerMethods.SNAPSHOT, CallOptions.DEFAULT,
				new byte[0]);
	}

	/**
	 * Whether there is another part. Blocks until that is known.
	 * @return {@code false} if there is none
	 * @throws io.grpc.StatusRuntimeException if the other member or the network has
	 * failed, or this is closed
	 */
	public boolean hasNext() {
		return this.parts.hasNext();
	}

	/**
	 * The next part.
	 * @return the part, at most a megabyte
	 */
	public byte[] next() {
		return this.parts.next();
	}

	/** Ends the transfer. Can be called by any thread. */
	@Override
	public void close() {
		this.connection.shutdownNow();
	}

}
