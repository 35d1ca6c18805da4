package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.Workers;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * An engine behind the client port. A subclass can let other servers handle some calls.
 */
public class EngineBackend implements PortBackend {

	private final KvServerOptions options;

	private final Engine engine;

	private final Services etcd;

	private final KvServerExtensions added;

	private Runnable unregister = () -> {
	};

	public EngineBackend(KvServerOptions options, Engine engine, KvServerExtensions added,
			Supplier<List<String>> clientUrls) {
		this.options = options;
		this.engine = engine;
		this.etcd = Services.forClients(options, engine, clientUrls);
		this.added = added;
	}

	@Override
	public List<ServerServiceDefinition> services() {
		return this.etcd.bind();
	}

	@Override
	public ServerServiceDefinition inspect() {
		return this.etcd.inspect(this::cluster);
	}

	/** Returns the state of all servers, if it is known. */
	protected @Nullable KvClusterStatus cluster() {
		return null;
	}

	@Override
	public List<ServerInterceptor> interceptors(List<ServerInterceptor> more) {
		List<ServerInterceptor> all = Stream.concat(this.added.interceptors().stream(), more.stream()).toList();
		return Services.interceptors(this.engine, all, this.added.authenticator(), false);
	}

	@Override
	public List<HttpRoute> routes(BooleanSupplier starting) {
		return new Endpoints(this.options, this.engine,
				new EngineHealth(this.options, this.engine, starting, this::explain))
			.routes();
	}

	/** Adds what is known about the other servers to the reason of a failed probe. */
	protected String explain(String reason) {
		return reason;
	}

	@Override
	public CallMetrics calls() {
		return this.engine.metrics().calls();
	}

	@Override
	public MemoryBudget memory() {
		return this.engine.memory();
	}

	@Override
	public Workers workers() {
		return this.engine.workers();
	}

	@Override
	public boolean requiresLogin() {
		return this.engine.auth().store().state().enabled();
	}

	@Override
	public void noteLogin(String token, MemoryAccount account) {
		this.engine.auth().interceptor(null).noteLogin(Credentials.of(token, null), account);
	}

	@Override
	public boolean isStalled() {
		return !this.engine.consensus().stallReason().isEmpty();
	}

	@Override
	public void fail(Throwable failure) {
		this.engine.failure().report("kv-serve", failure);
	}

	@Override
	public void begin(Runnable onDown) {
		this.unregister = this.engine.failure().onDown(() -> {
			onDown.run();
			if (this.engine.failure().isBroken()) {
				this.etcd.endStreams();
			}
		});
	}

	@Override
	public void advertise() {
		this.etcd.advertise();
	}

	@Override
	public void endStreams() {
		this.etcd.endStreams();
	}

	@Override
	public void close() {
		this.unregister.run();
	}

}
