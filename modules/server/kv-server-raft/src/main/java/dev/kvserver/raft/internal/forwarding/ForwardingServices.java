package dev.kvserver.raft.internal.forwarding;

import java.util.List;
import java.util.function.Supplier;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The services of a replica for a gRPC server of the application. They forward what the
 * replica's engine cannot serve.
 */
public final class ForwardingServices extends AttachedServices {

	private final Forwarder forwarder;

	public ForwardingServices(KvServerOptions options, Forwarder forwarder, List<ServerInterceptor> added,
			@Nullable KvAuthenticator authenticator, boolean onCallerThread, Supplier<List<String>> clientUrls) {
		super(options, (engine) -> Services.forClients(options, engine, clientUrls), (engine) -> forwarder
			.before(List.of(), Services.interceptors(engine, added, authenticator, onCallerThread)));
		this.forwarder = forwarder;
	}

	@Override
	protected <Q, A> ServerCall.Listener<Q> startWithoutEngine(ServerCall<Q, A> call, Metadata headers) {
		return this.forwarder.start(call, headers);
	}

	@Override
	public synchronized void drain() {
		super.drain();
		this.forwarder.endStreams();
	}

	@Override
	public synchronized void resume() {
		this.forwarder.resume();
		super.resume();
	}

	@Override
	public synchronized void close() {
		super.close();
		this.forwarder.close();
	}

}
