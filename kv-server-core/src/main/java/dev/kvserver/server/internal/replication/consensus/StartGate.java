package dev.kvserver.server.internal.replication.consensus;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Holds back the calls of a member until it has caught up after its start.
 * <p>
 * A member starts with the state that it has last stored. Before, it may have shown later
 * data and permissions, and only a leader knows which entries were committed. So the gate
 * opens after the first linearizable read. Waiting calls then continue in their order.
 * The gate of a single server is always open, since that replays its whole log at the
 * start. Thread-safe; no method blocks.
 */
public final class StartGate {

	/** The reason in diagnostics while the gate is closed, although there is a leader. */
	public static final String CATCHING_UP = "This member is catching up with the leader after its start";

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(StartGate.class));

	/** Bounds the newly arriving calls that the thread opening the gate has to run. */
	private static final int MAX_LATER_CALLS = 100;

	private final Leadership leadership;

	private final Consumer<Reader> readIndex;

	/** Guarded by this. */
	private final Set<Reader> waiting = new LinkedHashSet<>();

	/** Whether a thread runs the waiting calls; guarded by this. */
	private boolean opening;

	/**
	 * How many more calls run in order before the gate opens; guarded by this.
	 */
	private int ordered;

	/** Guarded by this. */
	private boolean closed;

	private volatile boolean open;

	/**
	 * Creates the gate, before the consensus is started.
	 * @param leadership the current leader
	 * @param readIndex see {@link Consensus#readIndex}; may wait for more before the gate
	 * opens
	 */
	public StartGate(Leadership leadership, Consumer<Reader> readIndex) {
		this.leadership = leadership;
		this.readIndex = readIndex;
		this.open = leadership.isStandalone();
		leadership.onChange(this::catchUp);
	}

	private void catchUp() {
		if (!this.open && this.leadership.hasLeader()) {
			read((failure) -> {
				if (!(failure instanceof EtcdException known && known.error() == EtcdError.STOPPED)) {
					catchUp();
				}
			});
		}
	}

	private void read(Consumer<Throwable> onFailure) {
		this.readIndex.accept(Reader.of(this::open, onFailure));
	}

	/** Whether the state is at least as new as everything that this member has shown. */
	public boolean isOpen() {
		return this.open;
	}

	/**
	 * Runs a call when the gate is open. It fails like a linearizable read if that takes
	 * too long.
	 * @param call called once, on this or another thread; must not block
	 */
	public void await(Reader call) {
		if (add(call)) {
			read((failure) -> {
				if (remove(call)) {
					call.failed(failure);
				}
			});
		}
	}

	/**
	 * Runs a call when the gate is open. It only fails if the engine stops before.
	 * @param call called once, on this or another thread; must not block
	 */
	public void awaitWithoutTimeout(Reader call) {
		add(call);
	}

	/** Queues the call and returns true, or completes it at once and returns false. */
	private boolean add(Reader call) {
		synchronized (this) {
			if (!this.open && !this.closed) {
				return this.waiting.add(call);
			}
		}
		if (this.open) {
			call.ready();
		}
		else {
			call.failed(EtcdError.STOPPED.exception());
		}
		return false;
	}

	/**
	 * Forgets a call.
	 * @return whether it was waiting; it is never called then
	 */
	public synchronized boolean remove(Reader call) {
		return this.waiting.remove(call);
	}

	private void open() {
		synchronized (this) {
			if (this.opening || this.closed) {
				return;
			}
			this.opening = true;
			this.ordered = this.waiting.size() + MAX_LATER_CALLS;
		}
		runAll(Reader::ready);
	}

	/** Fails all waiting calls, and later ones unless the gate is open. */
	public void close() {
		synchronized (this) {
			if (this.opening) {
				return;
			}
			this.closed = true;
		}
		runAll((call) -> call.failed(EtcdError.STOPPED.exception()));
	}

	private void runAll(Consumer<Reader> action) {
		for (Reader call = next(); call != null; call = next()) {
			try {
				action.accept(call);
			}
			catch (RuntimeException ex) {
				FAILURES.report("A call that has waited for the start has failed", ex);
			}
		}
	}

	/** The gate opens after the waiting calls, so that no later one overtakes them. */
	private synchronized @Nullable Reader next() {
		this.open |= this.opening && (this.waiting.isEmpty() || this.ordered == 0);
		this.ordered--;
		if (this.waiting.isEmpty()) {
			return null;
		}
		Reader first = this.waiting.iterator().next();
		this.waiting.remove(first);
		return first;
	}

}
