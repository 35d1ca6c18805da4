package dev.kvserver.server.internal.engine.supervision;

import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.startup.OwnLog;

/** A server that no other one can reach. It has its own log, and one engine. */
record SingleServer(CurrentEngine server) implements Topology {

	@Override
	public void start() {
		this.server.openAsConfigured();
	}

	@Override
	public LogSource log() {
		return OwnLog.INSTANCE;
	}

}
