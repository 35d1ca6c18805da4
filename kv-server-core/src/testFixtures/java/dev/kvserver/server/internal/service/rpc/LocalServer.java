package dev.kvserver.server.internal.service.rpc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.PortOptions;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;

/** A server with a single service. */
public final class LocalServer implements AutoCloseable {

	/** Small, so that tests of slow clients do not have to send much. */
	private static final int FLOW_CONTROL_WINDOW_BYTES = 65_535;

	private final KvPort server;

	private final ManagedChannel channel;

	public LocalServer(BindableService service) throws IOException {
		InetAddress loopback = InetAddress.getLoopbackAddress();
		this.server = Fixtures.port(
				PortOptions.builder().addresses(List.of(new InetSocketAddress(loopback, 0))).build(),
				List.of(service.bindService()), new HttpRoutes(List.of(), List.of(), () -> false, null), List.of());
		this.server.start();
		this.channel = NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, this.server.port()))
			.usePlaintext()
			.flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
			.build();
	}

	public ManagedChannel channel() {
		return this.channel;
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
		this.server.close();
	}

}
