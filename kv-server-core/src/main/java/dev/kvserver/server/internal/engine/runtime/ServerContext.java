package dev.kvserver.server.internal.engine.runtime;

import java.util.List;

import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;

/** What the core offers to the {@link ServerProvider} that starts a server. */
public final class ServerContext {

	private final CurrentEngine engine;

	private final ServerPorts ports;

	private final Closer closer;

	ServerContext(CurrentEngine engine, ServerPorts ports, Closer closer) {
		this.engine = engine;
		this.ports = ports;
		this.closer = closer;
	}

	/**
	 * Opens the first engine on a log, and returns the {@link #local()} server. Blocks.
	 */
	public StartedServer start(LogProvider log) {
		this.engine.openAsConfigured(log);
		return local();
	}

	/**
	 * Returns a server that uses only its local engine, and reopens that engine after a
	 * failure.
	 */
	public StartedServer local() {
		return new StartedServer(new LocalStoreServer(this.engine), new LocalStatus(this.engine),
				List.of(this.engine.supervisor()));
	}

	/** Returns the options as they are configured. */
	public KvServerOptions options() {
		return this.engine.options();
	}

	/** Returns the holder that opens the engines. Initially, no engine is open. */
	public CurrentEngine engine() {
		return this.engine;
	}

	/** Returns the ports. The client port is only opened after startup. */
	public ServerPorts ports() {
		return this.ports;
	}

	/**
	 * Returns the closer that releases resources after the last engine has been closed,
	 * even if startup fails.
	 */
	public Closer closer() {
		return this.closer;
	}

}
