package dev.kvserver.spring.boot.internal.leader;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

/** The {@link LeaderDuty duties} of a role. Thread-safe; no method blocks. */
public final class LeaderDuties {

	private final List<LeaderDuty> duties = new CopyOnWriteArrayList<>();

	/** Guarded by this. */
	private @Nullable KvOwnership leadership;

	/** Adds a duty, which begins at once if this instance leads. */
	public synchronized void add(LeaderDuty duty) {
		this.duties.add(duty);
		if (this.leadership != null) {
			duty.begin(this.leadership);
		}
	}

	/** Removes a duty, which has to end by itself. */
	public void remove(LeaderDuty duty) {
		this.duties.remove(duty);
	}

	synchronized void begin(KvOwnership granted) {
		this.leadership = granted;
		this.duties.forEach((duty) -> duty.begin(granted));
	}

	synchronized CompletableFuture<Void> finishSteps() {
		this.leadership = null;
		return all(LeaderDuty::finishStep);
	}

	synchronized CompletableFuture<Void> end() {
		this.leadership = null;
		return all(LeaderDuty::end);
	}

	private CompletableFuture<Void> all(Function<LeaderDuty, CompletableFuture<?>> action) {
		return CompletableFuture.allOf(this.duties.stream().map(action).toArray(CompletableFuture<?>[]::new));
	}

}
