package dev.kvserver.v2;

import java.io.OutputStream;
import java.util.concurrent.locks.ReentrantLock;

import com.google.protobuf.ByteString;

import dev.kvserver.api.EtcdError;

/**
 * Collects JSON, which can be six times as large as the values that the server has
 * counted. So only one large body is built at a time, and its size has a limit.
 */
final class BodyBuffer extends OutputStream {

	private static final int LARGE_BYTES = 64 << 10;

	private static final long BYTES_MAX = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

	private static final ReentrantLock LARGE = new ReentrantLock(true);

	private ByteString bytes = ByteString.EMPTY;

	@Override
	public void write(int next) {
		write(new byte[] { (byte) next }, 0, 1);
	}

	@Override
	public void write(byte[] part, int offset, int length) {
		if (this.bytes.size() > BYTES_MAX) {
			throw V2Error.INTERNAL.of(EtcdError.RESPONSE_TOO_LARGE.text(), 0);
		}
		if (this.bytes.size() > LARGE_BYTES && !LARGE.isHeldByCurrentThread()) {
			LARGE.lock();
		}
		this.bytes = this.bytes.concat(ByteString.copyFrom(part, offset, length));
	}

	ByteString bytes() {
		return this.bytes;
	}

	@Override
	public void close() {
		if (LARGE.isHeldByCurrentThread()) {
			LARGE.unlock();
		}
	}

}
