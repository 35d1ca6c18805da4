package dev.kvserver.server.internal.service.watch.grpc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.service.rpc.WatchThrottle;
import dev.kvserver.server.internal.service.watch.PartSink;
import dev.kvserver.server.internal.service.watch.ResponseBatch;
import dev.kvserver.server.internal.service.watch.ResponsePart;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.service.watch.WatchSink;
import dev.kvserver.server.internal.service.watch.WatchStream;
import dev.kvserver.server.internal.support.proto.UnknownFields;

/**
 * One Watch call. The gRPC callbacks only signal the watch loop. The loop's thread sends
 * everything, including headers and the final status, so the call needs no lock.
 * <p>
 * A client that half-closes keeps receiving events. The JSON gateway depends on this. The
 * stream only ends when the call is cancelled.
 */
final class WatchCall extends ServerCall.Listener<WatchRequest> implements WatchSink, PartSink {

	/**
	 * The call is not ready while more than this many bytes are queued. The threshold is
	 * high enough to send one event to a thousand watchers.
	 */
	private static final int READY_BYTES = 1 << 20;

	/** Uses UNAVAILABLE, so that the client logs in and resumes its watchers. */
	private static final Status LOGIN_REQUIRED = Status.UNAVAILABLE.withDescription(
			"kvserver: authentication was enabled or the password has changed since this stream was opened");

	private final ServerCall<WatchRequest, InputStream> call;

	private final WatchService service;

	private final WatchStream stream;

	private final WaitingRequests waiting = new WaitingRequests();

	private final @Nullable CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();

	private final @Nullable WatchThrottle throttle;

	/** Whether the transport supports {@link EncodedMessages}. */
	private final boolean takesMany;

	private final boolean takesParts;

	private final boolean wrapsParts;

	private final boolean jetcd;

	private volatile @Nullable Status endStatus;

	/* Only used by the thread of the watch loop. */

	private boolean headersSent;

	WatchCall(ServerCall<WatchRequest, InputStream> call, Metadata headers, WatchService service, WatchLoop loop,
			WatchAuthorizer authorizer) {
		this.call = call;
		this.service = service;
		call.setOnReadyThreshold(READY_BYTES);
		this.throttle = call.getAttributes().get(WatchThrottle.KEY);
		this.takesMany = Boolean.TRUE.equals(call.getAttributes().get(EncodedMessages.TAKEN));
		this.wrapsParts = headers.containsKey(ResponseParts.WRAPPED)
				&& headers.containsKey(ResponseParts.REPLICA_HEADER);
		// A forwarding replica must not get a message that is too large for its heap, so
		// it only gets parts if each part is wrapped in its own message.
		this.takesParts = headers.containsKey(ResponseParts.REPLICA_HEADER) ? this.wrapsParts
				: ResponseParts.areSupportedBy(call);
		this.jetcd = JetcdWatches.matches(headers);
		this.stream = loop.open(this, authorizer);
		StreamAccess access = StreamAccess.current();
		if (access != null) {
			access.setWatchers(this.stream::ranges);
		}
		call.request(1);
	}

	/** Ends the call with a status. Any thread. */
	void end(Status status) {
		this.endStatus = status;
		this.stream.close();
	}

	@Override
	public void onMessage(WatchRequest request) {
		WatchRequest known = UnknownFields.without(request);
		boolean more = this.waiting.add(WatchStream.heapBytes(known));
		this.stream.request(known);
		if (more) {
			this.call.request(1);
		}
	}

	@Override
	public void keep(long bytes) {
		if (this.tracker != null) {
			this.tracker.account().keep(bytes);
		}
	}

	@Override
	public void onReady() {
		this.stream.ready();
	}

	@Override
	public void onCancel() {
		this.stream.close();
	}

	@Override
	public boolean isReady() {
		return this.call.isReady() && (this.throttle == null || this.throttle.admits(this.stream::ready));
	}

	@Override
	public boolean isDrained() {
		if (this.throttle != null) {
			return this.call.isReady();
		}
		return this.tracker != null && this.tracker.isDrained();
	}

	@Override
	public boolean resumesAtCreation() {
		return this.jetcd;
	}

	@Override
	public String client() {
		SocketAddress address = this.call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
		if (address instanceof InetSocketAddress remote) {
			return NetUtil.toSocketAddressString(remote);
		}
		return (address instanceof InProcessSocketAddress) ? "" : "Unix socket";
	}

	@Override
	public void handled(int requests) {
		if (this.waiting.remove(requests)) {
			this.call.request(1);
		}
	}

	@Override
	public void send(ResponseBatch batch) {
		if (!this.headersSent) {
			this.headersSent = true;
			this.call.sendHeaders(new Metadata());
		}
		if (this.takesMany) {
			this.call.sendMessage(new EncodedMessages(Arrays.copyOf(batch.array(), batch.sizeBytes()), batch.count()));
			return;
		}
		for (int i = 0; i < batch.count(); i++) {
			// Copy the bytes, since the transport may keep them and the batch is reused.
			byte[] message = Arrays.copyOfRange(batch.array(), batch.start(i), batch.end(i));
			this.call.sendMessage(new ByteArrayInputStream(message));
		}
	}

	@Override
	public void send(ResponsePart part) {
		this.call.sendMessage(this.wrapsParts ? ResponseParts.wrap(part) : part);
	}

	@Override
	public @Nullable PartSink parts() {
		return this.takesParts ? this : null;
	}

	@Override
	public void abort() {
		end(EtcdError.COMPACTED.status());
	}

	@Override
	public void loginRequired() {
		this.endStatus = LOGIN_REQUIRED;
	}

	@Override
	public void ended() {
		this.service.ended(this);
		Status status = this.endStatus;
		if (status == null) {
			status = (this.call.isCancelled() ? EtcdError.WATCH_CANCELED : EtcdError.STOPPED).status();
		}
		this.call.close(status, new Metadata());
	}

}
