package dev.kvserver.raft.internal.forwarding;

import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.autopilot.MemberRouter;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.runtime.StoreServer;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the local server of a replica. If the replica has no member, or its member cannot
 * serve a call, the call goes to the member that the {@link Autopilot} has chosen.
 */
public final class ForwardingStoreServer implements StoreServer {

	private final StoreServer local;

	private final CurrentEngine current;

	private final Autopilot autopilot;

	public ForwardingStoreServer(StoreServer local, CurrentEngine current, Autopilot autopilot) {
		this.local = local;
		this.current = current;
		this.autopilot = autopilot;
	}

	@Override
	public KvStore store() {
		return this.autopilot.store();
	}

	@Override
	public boolean needsEngine() {
		return false;
	}

	@Override
	public PortBackend backend(@Nullable Engine engine, KvServerExtensions added, Supplier<List<String>> clientUrls) {
		KvServerOptions options = this.current.options();
		return (engine != null) ? new MemberBackend(options, engine, this.autopilot, added, clientUrls)
				: new ReplicaBackend(options, this.autopilot, added);
	}

	@Override
	public AttachedServices services(List<ServerInterceptor> added, @Nullable KvAuthenticator authenticator,
			boolean onCallerThread, Supplier<List<String>> clientUrls) {
		KvServerOptions options = this.current.options();
		Forwarder forwarder = new Forwarder(options, this.autopilot, this.autopilot::responses, added, authenticator);
		return new ForwardingServices(options, forwarder, added, authenticator, onCallerThread, clientUrls);
	}

	@Override
	public AdminCalls admin(Supplier<List<String>> clientUrls) {
		AdminCalls own = this.local.admin(clientUrls);
		MemberRouter routes = this.autopilot.routes();
		return new AdminCalls() {

			@Override
			public <Q, A> A call(long memberId, MemberCall<Q, A> call) {
				return isServedLocally(memberId) ? own.call(memberId, call)
						: Futures.await(routes.send(memberId, call));
			}

		};
	}

	private boolean isServedLocally(long memberId) {
		Engine engine = this.current.get();
		return engine != null
				&& ((memberId == AdminCalls.ANY) ? !this.autopilot.forwards() : memberId == engine.data().memberId());
	}

	/** Lets the calls that other replicas have forwarded finish first. */
	@Override
	public void close() {
		try {
			this.autopilot.drain(this.current.options().shutdownGrace());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		this.local.close();
	}

}
