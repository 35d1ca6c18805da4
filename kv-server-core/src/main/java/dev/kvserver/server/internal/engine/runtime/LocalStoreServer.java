package dev.kvserver.server.internal.engine.runtime;

import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Serves all calls with the current engine. */
final class LocalStoreServer implements StoreServer {

	private final CurrentEngine current;

	LocalStoreServer(CurrentEngine current) {
		this.current = current;
	}

	@Override
	public @Nullable KvStore store() {
		Engine engine = this.current.get();
		return (engine != null) ? engine.embedded() : null;
	}

	@Override
	public boolean needsEngine() {
		return true;
	}

	@Override
	public PortBackend backend(@Nullable Engine engine, KvServerExtensions added, Supplier<List<String>> clientUrls) {
		return new EngineBackend(this.current.options(), requireNonNull(engine), added, clientUrls);
	}

	@Override
	public AttachedServices services(List<ServerInterceptor> added, @Nullable KvAuthenticator authenticator,
			boolean onCallerThread, Supplier<List<String>> clientUrls) {
		KvServerOptions options = this.current.options();
		return new AttachedServices(options, (engine) -> Services.forClients(options, engine, clientUrls),
				(engine) -> Services.interceptors(engine, added, authenticator, onCallerThread));
	}

	@Override
	public AdminCalls admin(Supplier<List<String>> clientUrls) {
		return new AdminCalls.Local(this.current.options(), this.current::get, clientUrls);
	}

	@Override
	public void close() {
		this.current.close();
	}

}
