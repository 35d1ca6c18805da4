package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.KvGrpcServices;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/**
 * Ends open streams when Spring Boot's gRPC server stops. Otherwise, it would wait for
 * them for its whole grace period, since watches do not end by themselves. A network
 * server publishes an event before it stops. A servlet container does not, but it waits
 * for active requests in the phase of this lifecycle.
 */
public final class KvGrpcBridgeStreams extends PhasedLifecycle {

	/** The phase of the graceful shutdown of web servers. */
	static final int PHASE = DEFAULT_PHASE - 1024;

	private final KvGrpcServices services;

	public KvGrpcBridgeStreams(KvGrpcServices services) {
		super(PHASE);
		this.services = services;
	}

	@EventListener
	void started(GrpcServerStartedEvent event) {
		this.services.resume();
	}

	@EventListener
	void stopping(GrpcServerShutdownEvent event) {
		this.services.drain();
	}

	@Override
	public void start() {
		setRunning(true);
		this.services.resume();
	}

	@Override
	public void stop() {
		setRunning(false);
		this.services.drain();
	}

	/** Not paused between tests, just like Spring Boot's web servers. */
	@Override
	public boolean isPauseable() {
		return false;
	}

}
