package dev.kvserver.server.internal.engine.startup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import dev.kvserver.api.Clock;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the backup location for a starting server, and finds out whether its owners run.
 * It compares no clocks: an owner is alive if its timeline changes after a probe. Once an
 * owner has been found alive, it counts as alive forever. Otherwise a rejected server
 * would take over while the owner restarts. Thread-safe. Methods do not block unless they
 * say so.
 */
public final class BackupLocationReader {

	private static final Logger logger = LoggerFactory.getLogger(BackupLocationReader.class);

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** The timeout for reading the backup location, and the maximum age of a view. */
	private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

	private final @Nullable BackupDriver backup;

	private final BackupOwner self;

	private final Clock clock;

	private final Executor executor;

	/** The probes by timeline name. Used by one read at a time. */
	private final Map<String, Probe> probes = new HashMap<>();

	private BackupLocationView view = BackupLocationView.PENDING;

	/** The last view with a live owner, or {@code null} if there has never been one. */
	private volatile @Nullable BackupLocationView owned;

	private boolean reading;

	/** When the last read began or ended. */
	private long readNanos;

	private String warning = "";

	/**
	 * The first failure of a probe. Its message is reused, since each later failure names
	 * another temporary file and would be logged as a new warning.
	 */
	private String probeFailure = "";

	/** Creates a reader. {@code backup} is {@code null} for a server without backups. */
	public BackupLocationReader(@Nullable KvBackup backup, BackupOwner self, Clock clock, Executor executor) {
		this.backup = (backup != null && !backup.readOnly()) ? BackupDriver.of(backup) : null;
		this.self = self;
		this.clock = clock;
		this.executor = executor;
	}

	public synchronized BackupLocationView view() {
		if (this.backup == null) {
			return BackupLocationView.NONE;
		}
		if (this.clock.nanoTime() - this.readNanos > TIMEOUT_NANOS) {
			this.view = this.reading ? unreachable("it does not respond") : BackupLocationView.PENDING;
		}
		return this.view;
	}

	/** Discards the cached view, so that the next view comes from a new read. */
	public synchronized void forget() {
		this.view = BackupLocationView.PENDING;
	}

	/**
	 * Reads the location again, unless it was just read. The first read does not probe
	 * the owners, since a normal startup needs no probe. Later reads do.
	 */
	public synchronized void refresh() {
		boolean probing = !view().pending();
		BackupDriver location = this.backup;
		if (location != null && !this.reading
				&& (!probing || this.clock.nanoTime() - this.readNanos >= INTERVAL_NANOS)) {
			this.reading = true;
			this.readNanos = this.clock.nanoTime();
			this.executor.execute(() -> read(location, probing));
		}
	}

	/**
	 * Reads the location until a single server can continue its startup. Blocks.
	 * @param decision makes the decision for each view
	 * @return the decision, which is neither pending nor a refusal
	 * @throws HistoryConflictException for a refusal, or if the thread is interrupted
	 * @throws java.util.concurrent.CancellationException if the JVM shuts down
	 */
	public synchronized StartAdmission await(Function<BackupLocationView, StartAdmission> decision) {
		String logged = "";
		StartAdmission admission = decision.apply(view());
		while (admission instanceof StartAdmission.Pending pending) {
			if (!this.view.pending() && !pending.reason().equals(logged)) {
				logged = pending.reason();
				logger.info(logged);
			}
			JvmShutdown.checkStart();
			refresh();
			try {
				TimeUnit.NANOSECONDS.timedWait(this, INTERVAL_NANOS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new HistoryConflictException("The start was interrupted", pending.reason());
			}
			admission = decision.apply(view());
		}
		if (admission instanceof StartAdmission.Refused refusal) {
			throw new HistoryConflictException(refusal.problem(), refusal.action());
		}
		return admission;
	}

	private void read(BackupDriver location, boolean probing) {
		try {
			List<BackupLocationView.Owner> owners = new ArrayList<>();
			long beginNanos = this.clock.nanoTime();
			for (TimelineHead head : location.heads()) {
				owners.add(new BackupLocationView.Owner(head, (this.owned != null) ? BackupLocationView.Presence.ALIVE
						: presence(location, head, probing, beginNanos)));
			}
			BackupLocationView found = new BackupLocationView(false, false, owners);
			if (owners.stream().anyMatch((each) -> each.presence() == BackupLocationView.Presence.ALIVE)) {
				this.owned = found;
			}
			end(Objects.requireNonNullElse(this.owned, found));
		}
		catch (Throwable ex) {
			this.probes.clear();
			end(unreachable(String.valueOf(ex.getMessage())));
		}
	}

	private BackupLocationView.Presence presence(BackupDriver location, TimelineHead head, boolean probing,
			long nowNanos) {
		if (head.responseTime().isZero()) {
			return BackupLocationView.Presence.GONE;
		}
		Probe last = this.probes.get(head.name());
		if (last != null && last.sequence != head.sequence()) {
			return BackupLocationView.Presence.ALIVE;
		}
		if (last != null && nowNanos - last.nanos > head.responseTime().toNanos()) {
			return BackupLocationView.Presence.GONE;
		}
		if (probing && (last == null || !last.sent)) {
			// If the probe is only sent on a retry, the owner's timeout starts again.
			boolean sent = probe(location);
			if (last == null || sent) {
				this.probes.put(head.name(), new Probe(head.sequence(), this.clock.nanoTime(), sent));
			}
		}
		return BackupLocationView.Presence.UNKNOWN;
	}

	/**
	 * Sends a probe, and returns whether that succeeded. If the location is not writable,
	 * a running owner is only detected when it archives a change.
	 */
	private boolean probe(BackupDriver location) {
		try {
			location.probe(this.self);
			return true;
		}
		catch (RuntimeException ex) {
			this.probeFailure = this.probeFailure.isEmpty() ? String.valueOf(ex.getMessage()) : this.probeFailure;
			warnOnce("The owner of the backup location cannot be asked whether it runs, and counts as stopped unless "
					+ "it archives a change: " + this.probeFailure);
			return false;
		}
	}

	/** Keeps the last known view if the backup location becomes unreachable. */
	private synchronized BackupLocationView unreachable(String reason) {
		warnOnce("The data of this server cannot be compared with its backup location now: " + reason);
		return this.view.pending() ? Objects.requireNonNullElse(this.owned, BackupLocationView.UNREACHABLE) : this.view;
	}

	private synchronized void warnOnce(String text) {
		if (!text.equals(this.warning)) {
			this.warning = text;
			logger.warn(text);
		}
	}

	private synchronized void end(BackupLocationView result) {
		this.view = result;
		this.reading = false;
		notifyAll();
		this.readNanos = this.clock.nanoTime();
	}

	private record Probe(long sequence, long nanos, boolean sent) {
	}

}
