package dev.kvserver.raft.internal.port;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

import com.google.common.primitives.Longs;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * The port for other members. It opens before the engine and stays open while a failed
 * engine is replaced, so that connections between members are kept. Until {@link #serve}
 * is called, requests are rejected as temporarily unavailable. Thread-safe.
 */
public final class PeerPort implements AutoCloseable {

	/** A message between members can contain many requests. */
	private static final int MAX_MESSAGE_BYTES = 16 << 20;

	/**
	 * The maximum flow-control window. It limits replication to 160 MB per second at a
	 * round-trip time of 100 ms.
	 */
	private static final int MAX_WINDOW_BYTES = 16 << 20;

	private static final int MIN_WINDOW_BYTES = 64 << 10;

	/** The number of streams that can buffer a full window before one is evicted. */
	private static final int WINDOWS = 6;

	/** The first TLS handshakes take a long time on members that are short of CPU. */
	private static final Duration HANDSHAKE_TIMEOUT = Duration.ofMinutes(1);

	/**
	 * Pings detect dead replicas, whose forwarded calls would otherwise hold memory and
	 * queue slots.
	 */
	private static final Duration PING_INTERVAL = Duration.ofSeconds(30);

	private final HttpRoutes routes = HttpRoutes.withoutBrowsers();

	private final KvPort port;

	private PeerPort(PortOptions options, MemoryPlan plan) {
		this.port = KvPort.forPeers(adjust(options, plan), this.routes, plan);
		this.port.expectMore();
	}

	/** Replaces the limits and timeouts that are meant for clients. */
	static PortOptions adjust(PortOptions options, MemoryPlan plan) {
		int maxBytes = Math.max(options.maxRequestBytes(), MAX_MESSAGE_BYTES);
		long window = Longs.constrainToRange(plan.bytes(MemoryShare.PEER_OPEN) / WINDOWS, MIN_WINDOW_BYTES,
				MAX_WINDOW_BYTES);
		return options.toBuilder()
			.maxRequestBytes(maxBytes)
			.windowBytes((int) window)
			.keepalive(options.keepalive()
				.toBuilder()
				.time(PING_INTERVAL)
				.timeout(HANDSHAKE_TIMEOUT)
				.connectionMaxAge(Duration.ZERO)
				.connectionMaxIdleTime(Duration.ZERO)
				.build())
			.handshakeTimeout(Collections.max(List.of(options.handshakeTimeout(), HANDSHAKE_TIMEOUT)))
			.build();
	}

	/**
	 * Opens the port. Blocks until it accepts connections.
	 * @param options the addresses, which may be none, and the limits
	 * @param plan the memory of the server
	 * @return the port
	 * @throws dev.kvserver.server.failure.PortException if it cannot listen; the message
	 * names the address and the reason
	 * @throws dev.kvserver.server.failure.TlsException if keys or certificates cannot be
	 * used
	 */
	public static PeerPort open(PortOptions options, MemoryPlan plan) {
		PeerPort opened = new PeerPort(options, plan);
		if (!options.listenAddresses().isEmpty()) {
			opened.port.start();
		}
		return opened;
	}

	/**
	 * Starts to serve requests. Must be called once.
	 * @param member returns the member for each request, or {@code null} while there is
	 * none
	 * @param services the gRPC services for other members, which remain the same when the
	 * engine is replaced
	 */
	public void serve(Supplier<@Nullable PeerMember> member, List<ServerServiceDefinition> services) {
		PeerEndpoints endpoints = new PeerEndpoints(member);
		this.routes.complete(endpoints.routes(), endpoints.trees());
		this.port.complete(KvPort.intercept(services, List.<ServerInterceptor>of(PeerPort::noteAcceptance)));
	}

	/** Marks a caller as authenticated when a service accepts it by sending headers. */
	private static <Q, A> ServerCall.Listener<Q> noteAcceptance(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		MemoryAccount account = CallMemoryTracker.CURRENT.get().account();
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			@Override
			public void sendHeaders(Metadata accepted) {
				account.logIn();
				super.sendHeaders(accepted);
			}

		}, headers);
	}

	/** Returns the port itself, for its addresses, its TLS and its use of memory. */
	public KvPort port() {
		return this.port;
	}

	/** Closes the port and its connections. Has no effect if it is closed. */
	@Override
	public void close() {
		this.port.close();
	}

}
