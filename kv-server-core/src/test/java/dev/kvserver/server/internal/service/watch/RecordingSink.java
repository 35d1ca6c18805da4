package dev.kvserver.server.internal.service.watch;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.WatchResponse;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records the responses of a stream. It is ready until a number of bytes was sent, like a
 * transport with a window.
 */
final class RecordingSink implements WatchSink, PartSink {

	private final List<WatchResponse> responses = new ArrayList<>();

	private int taken;

	private long window = Long.MAX_VALUE;

	private int handled;

	private int batches;

	private boolean ended;

	private boolean takesParts = true;

	/** The parts of an incomplete response. */
	private final ByteArrayOutputStream incomplete = new ByteArrayOutputStream();

	private boolean aborted;

	@Override
	public boolean isReady() {
		return this.window > 0;
	}

	@Override
	public void send(ResponseBatch batch) {
		assertThat(this.ended).isFalse();
		assertThat(batch.count()).isPositive();
		assertThat(this.incomplete.size()).isZero();
		this.batches++;
		if (this.window != Long.MAX_VALUE) {
			this.window -= batch.sizeBytes();
		}
		for (int i = 0; i < batch.count(); i++) {
			byte[] bytes = Arrays.copyOfRange(batch.array(), batch.start(i), batch.end(i));
			WatchResponse response = parse(bytes);
			if (prefix(batch, i) != bytes.length || !Arrays.equals(response.toByteArray(), bytes)) {
				throw new AssertionError("not as protobuf encodes it: " + response);
			}
			this.responses.add(response);
		}
	}

	@Override
	public void send(ResponsePart part) {
		assertThat(this.ended || this.aborted).isFalse();
		assertThat(part.offset()).isEqualTo(this.incomplete.size());
		assertThat(parse(part.bytes()).getEventsList()).isNotEmpty();
		this.window -= part.bytes().length;
		this.incomplete.writeBytes(part.bytes());
		if (part.isLast()) {
			this.responses.add(parse(this.incomplete.toByteArray()));
			this.incomplete.reset();
		}
	}

	@Override
	public @Nullable PartSink parts() {
		return this.takesParts ? this : null;
	}

	@Override
	public void abort() {
		assertThat(this.incomplete.size()).isPositive();
		this.aborted = true;
	}

	void refuseParts() {
		this.takesParts = false;
	}

	int incompleteBytes() {
		return this.incomplete.size();
	}

	boolean isAborted() {
		return this.aborted;
	}

	private static int prefix(ResponseBatch batch, int index) {
		ByteBuffer prefix = ByteBuffer.wrap(batch.array(), batch.start(index) - ResponseBatch.PREFIX_BYTES,
				ResponseBatch.PREFIX_BYTES);
		return (prefix.get() == 0) ? prefix.getInt() : -1;
	}

	private static WatchResponse parse(byte[] bytes) {
		try {
			return WatchResponse.parseFrom(bytes);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void handled(int requests) {
		this.handled += requests;
	}

	@Override
	public void ended() {
		assertThat(this.ended).isFalse();
		this.ended = true;
	}

	/** Sets the number of bytes after which the sink is not ready. */
	void setWindow(long bytes) {
		this.window = bytes;
	}

	/** The responses since the last call. */
	List<WatchResponse> take() {
		List<WatchResponse> fresh = new ArrayList<>(this.responses.subList(this.taken, this.responses.size()));
		this.taken = this.responses.size();
		return fresh;
	}

	List<WatchResponse> all() {
		return this.responses;
	}

	int handledCount() {
		return this.handled;
	}

	int batchCount() {
		return this.batches;
	}

	boolean isEnded() {
		return this.ended;
	}

}
