package dev.kvserver.raft.internal.forwarding;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.grpc.ServerInterceptor;

import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;

/**
 * The client port's backend for a replica with an engine. It forwards the calls that the
 * engine cannot serve.
 */
public final class MemberBackend extends EngineBackend {

	private final KvServerOptions options;

	private final Autopilot autopilot;

	private final Forwarder forwarder;

	public MemberBackend(KvServerOptions options, Engine engine, Autopilot autopilot, KvServerExtensions added,
			Supplier<List<String>> clientUrls) {
		super(options, engine, added, clientUrls);
		this.options = options;
		this.autopilot = autopilot;
		this.forwarder = new Forwarder(options, autopilot, engine::memory, added.interceptors(), added.authenticator());
	}

	@Override
	protected KvClusterStatus cluster() {
		return this.autopilot.status();
	}

	@Override
	protected String explain(String reason) {
		return this.autopilot.explain(reason);
	}

	@Override
	public List<ServerInterceptor> interceptors(List<ServerInterceptor> more) {
		return this.forwarder.before(more, super.interceptors(more));
	}

	@Override
	public List<HttpRoute> routes(BooleanSupplier starting) {
		List<HttpRoute> routes = super.routes(starting);
		if (this.options.endpoints().health()) {
			routes.add(ReplicaBackend.toleranceRoute(this.autopilot));
		}
		return routes;
	}

	@Override
	public void endStreams() {
		super.endStreams();
		this.forwarder.endStreams();
	}

	@Override
	public void close() {
		super.close();
		this.forwarder.close();
	}

}
