package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.backup.TimelineHead;
import dev.kvserver.server.failure.RestoreException;

/** A backup location, reduced to the ends of its timelines. */
final class SimulatedLocation implements KvBackup {

	static final Duration RESPONSE_TIME = Duration.ofSeconds(20);

	/** The last archived entry of each timeline that no other one continues. */
	final Map<String, ModelEntry> timelines = new TreeMap<>();

	final boolean used;

	private final Map<String, Long> sequences = new HashMap<>();

	private final Set<String> probed = new HashSet<>();

	private final ClusterSimulation world;

	boolean reachable = true;

	SimulatedLocation(ClusterSimulation world, boolean used) {
		this.world = world;
		this.used = used;
	}

	/** Returns whether the leader owns a timeline. */
	boolean archive(ModelMember leader) {
		if (!this.used || !this.reachable) {
			return false;
		}
		EpochHistory own = leader.last().history();
		String name = this.timelines.entrySet()
			.stream()
			.filter((each) -> each.getValue().history().id() == own.id() && own.continues(each.getValue().history()))
			.map(Map.Entry::getKey)
			.findAny()
			.orElse("t" + this.sequences.size());
		ModelEntry before = this.timelines.get(name);
		leader.archiving |= this.timelines.isEmpty();
		leader.archiving |= this.timelines.values().removeIf((each) -> own.contains(each.history()));
		if (leader.archiving) {
			this.timelines.put(name, leader.last());
			if (this.probed.remove(name) || before == null || before.position().revision() != own.revision()) {
				this.sequences.merge(name, 1L, Long::sum);
			}
		}
		return leader.archiving;
	}

	ModelEntry restore(Member self) {
		ModelEntry newest = this.timelines.values().iterator().next();
		return ModelEntry.first(this.world.random.nextLong(), EpochHistory.BLANK.replacing(newest.history()),
				EpochHistory.safeRevision(newest.position().revision(), this.world.now()), newest.writes(),
				List.of(self));
	}

	@Override
	public List<TimelineHead> heads() {
		if (!this.reachable) {
			throw new RestoreException("The location does not respond", null);
		}
		return this.timelines.entrySet()
			.stream()
			.map((each) -> new TimelineHead(each.getKey(), each.getValue().history(), Instant.EPOCH,
					this.sequences.getOrDefault(each.getKey(), 0L), RESPONSE_TIME, false))
			.toList();
	}

	@Override
	public void probe(BackupOwner asking) {
		this.probed.addAll(this.timelines.keySet());
	}

	@Override
	public @Nullable Fetched fetch(BackupOwner owner) {
		if (heads().size() > 1) {
			throw new RestoreException("Two clusters have written to the location", null);
		}
		return this.timelines.isEmpty() ? null : new Download(Path.of("backup.db"), "timeline", "state");
	}

	@Override
	public boolean restoresIfEmpty() {
		return true;
	}

	@Override
	public boolean readOnly() {
		return false;
	}

	@Override
	public Running start(BackupSource source) {
		throw new UnsupportedOperationException("the simulation calls archive");
	}

	private record Download(Path file, String name, String state) implements Fetched {

		@Override
		public void close() {
			// There is no file.
		}

	}

}
