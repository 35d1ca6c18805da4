package dev.kvserver.server.internal.replication.log;

import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.support.metrics.Counter;

/**
 * Makes reads linearizable: a reader sees all writes that any member has acknowledged
 * before the call. After a failure that may have made the state invalid, all reads are
 * rejected.
 */
public final class ReadBarrier {

	private final Consumer<Reader> readIndex;

	private final Consumer<Reader> readDurable;

	private final Counter failed = new Counter();

	private volatile boolean closed;

	/**
	 * Creates an open barrier.
	 * @param readIndex calls a reader when the current view is recent enough; called by
	 * any thread, must not block
	 */
	public ReadBarrier(Consumer<Reader> readIndex) {
		this(readIndex, readIndex);
	}

	/** Creates a barrier that uses a separate function for {@link #awaitDurable}. */
	public ReadBarrier(Consumer<Reader> readIndex, Consumer<Reader> readDurable) {
		this.readIndex = readIndex;
		this.readDurable = readDurable;
	}

	/**
	 * Runs {@code reader} as soon as the current view contains every write that was
	 * acknowledged before this call. Any thread; never blocks.
	 * @param reader called once, either on this thread before the method returns or on
	 * another thread; must not block
	 */
	public void await(Reader reader) {
		this.readIndex.accept(reader);
	}

	/** Like {@link #await}, for a reader that must see only durable writes. */
	public void awaitDurable(Reader reader) {
		this.readDurable.accept(reader);
	}

	/**
	 * Throws if the barrier has been closed. Any thread; never blocks.
	 * @throws dev.kvserver.api.EtcdException {@code STOPPED} if it is closed
	 */
	public void requireOpen() {
		if (this.closed) {
			this.failed.increment();
			throw EtcdError.STOPPED.exception();
		}
	}

	/** The number of rejected reads. */
	public Counter failed() {
		return this.failed;
	}

	/** Rejects all further reads. Any thread. */
	public void close() {
		this.closed = true;
	}

	/** A read that waits for the barrier. Exactly one method is called, once. */
	public interface Reader {

		/**
		 * Called when the read can proceed: any view taken from now on contains all
		 * writes that were acknowledged before the read began.
		 */
		void ready();

		/**
		 * The barrier has failed.
		 * @param failure an {@code EtcdException} if the client gets etcd's error
		 */
		void failed(Throwable failure);

		/** Creates a reader from its two methods. */
		static Reader of(Runnable ready, Consumer<Throwable> failed) {
			return new Reader() {

				@Override
				public void ready() {
					ready.run();
				}

				@Override
				public void failed(Throwable failure) {
					failed.accept(failure);
				}

			};
		}

	}

}
