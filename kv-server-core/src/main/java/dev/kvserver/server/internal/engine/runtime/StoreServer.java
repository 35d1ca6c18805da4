package dev.kvserver.server.internal.engine.runtime;

import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls of the application, of clients and of operators.
 * {@link LocalStoreServer} uses the local engine for all of them. A decorator can send
 * them to other servers. Thread-safe.
 */
public interface StoreServer extends AutoCloseable {

	/** Returns the store for the next call of the application, if there is one. */
	@Nullable KvStore store();

	/** Whether calls need an engine, so that the client port is closed without one. */
	boolean needsEngine();

	/**
	 * Returns what the client port serves until the engine is replaced.
	 * @param engine only {@code null} if the server does not {@linkplain #needsEngine
	 * need} one
	 */
	PortBackend backend(@Nullable Engine engine, KvServerExtensions added, Supplier<List<String>> clientUrls);

	/** Returns the services for a gRPC server of the application, not yet attached. */
	AttachedServices services(List<ServerInterceptor> added, @Nullable KvAuthenticator authenticator,
			boolean onCallerThread, Supplier<List<String>> clientUrls);

	/** Returns the means of sending an operator's calls to a member. */
	AdminCalls admin(Supplier<List<String>> clientUrls);

	/** Stops serving, and closes the engine. Blocks. Closing again has no effect. */
	@Override
	void close();

}
