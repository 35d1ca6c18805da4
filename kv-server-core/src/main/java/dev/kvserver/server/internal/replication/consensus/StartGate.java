package dev.kvserver.server.internal.replication.consensus;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Holds back calls to a member until the member has caught up after startup.
 * <p>
 * A member starts with the state that it has last stored. Before the restart, it may
 * already have served newer data and permissions, and only a leader knows which entries
 * were committed. So the gate opens after the first linearizable read. Waiting calls then
 * continue in their order. The gate of a single server is always open, since a single
 * server replays its whole log at startup. Thread-safe; no method blocks.
 */
public final class StartGate {

	/**
	 * The message that diagnostics show when the cluster has a leader but the gate is
	 * still closed.
	 */
	public static final String CATCHING_UP = "This member is catching up with the leader after its start";

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(StartGate.class));

	/**
	 * The thread that opens the gate also runs the calls that arrive while it is doing
	 * so. After this many additional calls, the gate opens even if calls are still
	 * waiting.
	 */
	private static final int MAX_LATER_CALLS = 100;

	private final Leadership leadership;

	private final Consumer<Reader> readIndex;

	/** Guarded by this. */
	private final SequencedSet<Reader> waiting = new LinkedHashSet<>();

	/** Whether a thread has started to run the waiting calls; guarded by this. */
	private boolean opening;

	/**
	 * How many more calls run in order before the gate opens; guarded by this.
	 */
	private int ordered;

	/** Guarded by this. */
	private boolean closed;

	private volatile boolean open;

	/**
	 * Creates the gate. Must be called before the consensus is started.
	 * @param leadership the current leader
	 * @param readIndex see {@link Consensus#readIndex}; may also wait for further
	 * conditions before it lets the gate open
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

	/**
	 * Whether the state is at least as new as everything that this member has served
	 * before.
	 */
	public boolean isOpen() {
		return this.open;
	}

	/**
	 * Runs a call when the gate is open. If the gate does not open in time, the call
	 * fails like a linearizable read that times out.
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
	 * Runs a call when the gate is open. The call fails only if the engine stops first.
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
	 * Removes a waiting call.
	 * @return whether the call was waiting, in which case the gate will never run it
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

	/** Fails all waiting calls. Later calls fail too, unless the gate is already open. */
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

	/**
	 * Returns the next waiting call. The gate opens only after the waiting calls have
	 * run, so that later calls cannot overtake them.
	 */
	private synchronized @Nullable Reader next() {
		this.open |= this.opening && (this.waiting.isEmpty() || this.ordered == 0);
		this.ordered--;
		return this.waiting.isEmpty() ? null : this.waiting.removeFirst();
	}

}
