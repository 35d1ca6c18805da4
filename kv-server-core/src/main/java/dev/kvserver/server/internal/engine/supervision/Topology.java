package dev.kvserver.server.internal.engine.supervision;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * One way to run a server: alone, or together with others. It is chosen once, when the
 * server is opened, and answers four questions: how the server starts, where its log is,
 * which store serves calls, and what its health is. Each default is the answer of a
 * server that has one engine and nobody else to turn to.
 * <p>
 * The methods that open or replace engines are called by one thread at a time, and may
 * block. All others can be called by any thread, and do not block.
 */
public interface Topology extends AutoCloseable {

	/**
	 * Opens the first engine, if this server should have one. Does not wait for other
	 * servers to elect a leader.
	 */
	void start();

	/** Returns the options for the next engine. */
	default KvServerOptions options(KvServerOptions configured) {
		return configured;
	}

	/** Returns the log for the next engine. */
	LogSource log();

	/** Called with a new engine before clients get it, under the lock of the server. */
	default void attach(Engine engine) {
	}

	/** Called before an engine is closed, under the lock of the server. */
	default void detach() {
	}

	/**
	 * Opens or closes the engine if other servers have made that necessary. Called before
	 * each check of the {@link Supervisor}.
	 */
	default void reconcile() {
	}

	/**
	 * Prepares to replace an engine that has not failed, if that is due.
	 * @return the reason, or an empty string if the engine stays
	 */
	default String prepareReplacement() throws InterruptedException {
		return "";
	}

	/**
	 * Mends a failure of the engine, or of the attempt to open one, in another way than
	 * by reopening the same data.
	 * @return {@code false} if the supervisor has to deal with the failure
	 */
	default boolean recover(@Nullable Throwable failure) {
		return false;
	}

	/** Whether the server should have an engine at this time. */
	default boolean needsEngine() {
		return true;
	}

	/**
	 * Whether calls are served while there is no engine. The port then stays open, and
	 * nobody waits for an engine.
	 */
	default boolean servesWithoutEngine() {
		return false;
	}

	/** Returns the store for the next call of the application, if there is one. */
	default @Nullable KvStore store(@Nullable Engine engine) {
		return (engine != null) ? engine.embedded() : null;
	}

	/** Sends a call of the application to the {@link #store}. */
	default <T> CompletableFuture<T> call(KvStore store, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		return send.apply(store);
	}

	/** Returns what the client port serves until the engine is replaced. */
	default PortBackend backend(KvServerOptions options, @Nullable Engine engine, KvServerExtensions added,
			Supplier<List<String>> clientUrls) {
		return new EngineBackend(options, requireNonNull(engine), added, clientUrls);
	}

	/** Returns the services for a gRPC server of the application. */
	default AttachedServices services(KvServerOptions options, List<ServerInterceptor> added,
			@Nullable KvAuthenticator authenticator, Supplier<List<String>> clientUrls) {
		return new AttachedServices(options, (engine) -> Services.forClients(options, engine, clientUrls),
				(engine) -> Services.interceptors(options, engine, added, authenticator));
	}

	/** Returns how an operator's calls reach a member, given the way to the own one. */
	default AdminCalls admin(AdminCalls own) {
		return own;
	}

	/** Returns the health of the server, given that of its engine. */
	default KvServerHealth health(@Nullable Engine engine, KvServerHealth ofEngine) {
		return ofEngine;
	}

	/** Returns agents that watch the health, on the thread of the supervisor. */
	default List<Agent> monitors() {
		return List.of();
	}

	/** Throws the failure of the engine if it means that the server can never serve. */
	default void requireMember(@Nullable Throwable failure) {
		if (failure instanceof MembershipException || failure instanceof UnsupportedFormatException) {
			throw (RuntimeException) failure;
		}
	}

	/** Returns the format levels while there is no engine, given those of this build. */
	default KvFormatStatus formats(KvFormatStatus ofBuild) {
		return ofBuild;
	}

	/** Returns the state of all servers, if this one asks the others for it. */
	default @Nullable KvClusterStatus cluster() {
		return null;
	}

	/** Returns the bytes in use of the shares of memory that no engine accounts for. */
	default Map<MemoryShare, Long> memoryUse() {
		return Map.of();
	}

	/**
	 * Returns the addresses at which other servers reach this one.
	 * @throws IllegalStateException if there are none
	 */
	default List<SocketAddress> addresses() {
		throw new IllegalStateException("The port is not open");
	}

	/** Loads the keys and certificates for other servers again. May block. */
	default void reloadTls() {
	}

	/** Called when the options were replaced by equal ones with other objects. */
	default void optionsReplaced() {
	}

	/** Lets the calls of other servers finish, before the engine is closed. Blocks. */
	default void drain() throws InterruptedException {
	}

	/** Called after the last engine was closed. Blocks. */
	@Override
	default void close() {
	}

}
