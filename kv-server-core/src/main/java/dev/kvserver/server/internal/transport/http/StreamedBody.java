package dev.kvserver.server.internal.transport.http;

import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A body that is read while it arrives. Confined to the connection's event loop, except
 * for the methods of {@link HttpBody}.
 */
final class StreamedBody implements HttpBody {

	private final Channel channel;

	private final Runnable onWanted;

	/** Waits for a part, {@code null} if no part is requested. */
	private @Nullable Reader reader;

	/**
	 * Whether the reader is being called. If the reader requests another part during that
	 * call, the caller of {@link #deliver} delivers it afterwards.
	 */
	private boolean delivering;

	private boolean ignored;

	StreamedBody(Channel channel, Runnable onWanted) {
		this.channel = channel;
		this.onWanted = onWanted;
	}

	/** Does nothing if the connection is closed. */
	@Override
	public void read(Reader next) {
		if (this.channel.eventLoop().inEventLoop()) {
			want(next);
		}
		else if (this.channel.isActive()) {
			this.channel.eventLoop().execute(() -> want(next));
		}
	}

	@Override
	public void ignoreRest() {
		if (this.channel.eventLoop().inEventLoop()) {
			this.ignored = true;
			notifyConnection();
		}
		else if (this.channel.isActive()) {
			this.channel.eventLoop().execute(this::ignoreRest);
		}
	}

	private void want(Reader next) {
		this.reader = next;
		notifyConnection();
	}

	private void notifyConnection() {
		if (!this.delivering) {
			this.onWanted.run();
		}
	}

	boolean isIgnored() {
		return this.ignored;
	}

	boolean isWanted() {
		return this.reader != null;
	}

	void deliver(ByteString piece, boolean last) {
		Reader waiting = requireNonNull(this.reader);
		this.reader = null;
		this.delivering = true;
		try {
			waiting.onPiece(piece, last);
		}
		finally {
			this.delivering = false;
		}
	}

}
