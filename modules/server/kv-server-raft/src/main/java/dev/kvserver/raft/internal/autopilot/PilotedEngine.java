package dev.kvserver.raft.internal.autopilot;

import java.util.List;
import java.util.Map;

import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftLogProvider;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Opens and closes the member of a replica as the {@link Autopilot} decides. */
final class PilotedEngine implements MemberLifecycle.Host {

	private final CurrentEngine engine;

	private final RaftProvider raft;

	PilotedEngine(CurrentEngine engine, RaftProvider raft) {
		this.engine = engine;
		this.raft = raft;
	}

	@Override
	public KvServerOptions options() {
		return this.engine.options();
	}

	@Override
	public void open(DataStart start, @Nullable Map<String, List<String>> existing) {
		PeerOptions peers = requireNonNull(options().cluster().peers());
		this.engine.open(new RaftLogProvider(this.raft, (existing != null) ? peers.joining(existing) : peers), start);
	}

	@Override
	public void leave() {
		this.engine.leave();
	}

}
