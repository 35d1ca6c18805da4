package dev.kvserver.spring.boot.server.internal.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;

import dev.kvserver.server.internal.access.ServiceDefinitions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;

/**
 * Connects jetcd to the embedded server. jetcd cannot be given a channel, but it accepts
 * interceptors, so this interceptor redirects all calls to an in-process channel. The
 * client therefore does not need a port, and can be used until the beans that use it are
 * destroyed.
 */
public final class InProcessRedirect implements ClientInterceptor, AutoCloseable {

	private final ServiceDefinitions services;

	private final Server server;

	private final ManagedChannel channel;

	public InProcessRedirect(ServiceDefinitions services) {
		this.services = services;
		String name = "kv-jetcd-" + UUID.randomUUID();
		InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor();
		services.definitions().forEach(builder::addService);
		try {
			this.server = builder.build().start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		services.resume();
		this.channel = InProcessChannelBuilder.forName(name).build();
	}

	@Override
	public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
		return this.channel.newCall(method, options);
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
		this.server.shutdownNow();
		this.services.close();
	}

}
