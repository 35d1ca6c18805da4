package dev.kvserver.server.internal.transport.gateway;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * A response body whose next chunk is only generated when the client has read the
 * previous one, so it only needs the memory of its source. The connection does not count
 * that memory, so this class evicts stalled clients itself.
 * <p>
 * Thread-safe. The fields are only changed by tasks of the executor.
 */
final class BackpressuredBody implements HttpStream {

	private static final Logger logger = LimitedLogger.getLogger(BackpressuredBody.class);

	private static final int CHUNK_CHARS = 32 << 10;

	/**
	 * The number of bytes that a client has to read per second while others wait for
	 * memory.
	 */
	private static final int MIN_PROGRESS_BYTES = 64 << 10;

	private final Executor executor;

	private final MemoryBudget memory;

	private final MemoryAccount account;

	private final Queue<Source> sources = new ArrayDeque<>();

	private @Nullable HttpSink sink;

	/** Whether no more sources are accepted. */
	private boolean complete;

	private boolean truncated;

	/** Completed when the next check of the client's progress is due. */
	private @Nullable CompletableFuture<@Nullable Void> check;

	private long sentBytes;

	/** The executor must run one task at a time. */
	BackpressuredBody(Executor executor, MemoryBudget memory, MemoryAccount account) {
		this.memory = memory;
		this.account = account;
		this.executor = executor;
	}

	/**
	 * Takes the next chunk of a text. Some clients expect each line in a chunk of its
	 * own.
	 */
	static String chunk(Iterator<String> text) {
		StringBuilder chunk = new StringBuilder();
		String part = "";
		while (chunk.length() < CHUNK_CHARS && !part.endsWith("\n") && text.hasNext()) {
			part = text.next();
			chunk.append(part);
		}
		return chunk.toString();
	}

	/**
	 * Appends a text. The {@code release} action runs once the text has been sent or
	 * discarded.
	 */
	void add(Iterator<String> text, Runnable release) {
		this.executor.execute(() -> {
			if (this.complete) {
				release.run();
			}
			else {
				this.sources.add(new Source(text, release));
				send();
			}
		});
	}

	/** Ends the response after the texts that have been added so far. */
	void end() {
		this.executor.execute(() -> {
			this.complete = true;
			endIfSent();
		});
	}

	@Override
	public void start(HttpSink target) {
		this.executor.execute(() -> {
			this.sink = target;
			send();
		});
	}

	@Override
	public void ready() {
		this.executor.execute(this::send);
	}

	private void send() {
		try {
			while (this.sink != null && !this.sources.isEmpty()) {
				Iterator<String> text = this.sources.element().text();
				if (!text.hasNext()) {
					this.sources.remove().release().run();
				}
				else if (this.sink.isWritable()) {
					ByteString chunk = ByteString.copyFromUtf8(chunk(text));
					this.sentBytes += chunk.size();
					this.sink.write(chunk);
				}
				else {
					if (this.check == null) {
						checkLater(0);
					}
					return;
				}
			}
			endIfSent();
		}
		catch (Throwable ex) {
			discard();
			throw ex;
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // the executor reports failures
	private void checkLater(int stalledSeconds) {
		long expected = this.sentBytes + MIN_PROGRESS_BYTES;
		this.check = new CompletableFuture<>();
		this.check.completeOnTimeout(null, 1, TimeUnit.SECONDS)
			.thenRun(() -> this.executor.execute(() -> check((this.sentBytes < expected) ? stalledSeconds + 1 : 0)));
	}

	private void check(int stalledSeconds) {
		if (this.sources.isEmpty()) {
			this.check = null;
		}
		else if (this.memory.givesUpAfter(stalledSeconds)) {
			logger.warn("A response is aborted: it is hardly read, and others need the memory");
			discard();
		}
		else {
			checkLater(stalledSeconds);
		}
	}

	@Override
	public boolean isFinite() {
		return true;
	}

	@Override
	public void abandon() {
		this.executor.execute(this::discard);
	}

	private void discard() {
		this.complete = true;
		this.truncated |= !this.sources.isEmpty();
		while (!this.sources.isEmpty()) {
			this.sources.remove().release().run();
		}
		endIfSent();
	}

	private void endIfSent() {
		if (this.complete && this.sources.isEmpty() && this.sink != null) {
			if (this.truncated) {
				this.account.afterSubmitted(this.account::evict);
			}
			else {
				this.sink.end();
			}
			this.sink = null;
			if (this.check != null) {
				// Removes the timer, which refers to the call.
				this.check.complete(null);
			}
		}
	}

	private record Source(Iterator<String> text, Runnable release) {
	}

}
