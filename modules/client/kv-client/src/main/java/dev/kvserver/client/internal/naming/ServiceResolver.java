package dev.kvserver.client.internal.naming;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.grpc.EquivalentAddressGroup;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.endpoint.HostsResolver;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServiceListener;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvWatch;

/**
 * Resolves the instances of a service for a channel, initially and after each change.
 * Channels share the watch of {@link KvServices}, which stays open while they are idle.
 */
final class ServiceResolver extends HostsResolver<List<KvServiceInstance>> {

	private final KvServices services;

	private final String service;

	private final int defaultPort;

	private final SynchronizationContext context;

	/** This and the following field are only used in the synchronization context. */
	private @Nullable KvWatch watch;

	private @Nullable List<KvServiceInstance> instances;

	ServiceResolver(KvServices services, String service, Args args) {
		super(args);
		this.services = services;
		this.service = service;
		this.defaultPort = args.getDefaultPort();
		this.context = args.getSynchronizationContext();
	}

	/** The name of the service, as in Go. */
	@Override
	public String getServiceAuthority() {
		return URLEncoder.encode(this.service, StandardCharsets.UTF_8);
	}

	/**
	 * Called at startup, after a connection was lost, and when there are no addresses.
	 */
	@Override
	public void refresh() {
		if (this.watch == null || !this.watch.isRunning()) {
			subscribe();
		}
		else if (this.instances != null) {
			resolve(this.instances);
		}
	}

	@Override
	public void shutdown() {
		super.shutdown();
		if (this.watch != null) {
			this.watch.close();
		}
	}

	private void subscribe() {
		try {
			this.watch = this.services.watch(this.service, new Instances());
		}
		catch (RuntimeException ex) {
			// gRPC does not expect a result before this method has returned.
			this.context.executeLater(() -> publish(unavailable("cannot be looked up", ex)));
			return;
		}
		// Report a failed lookup, since the channel's calls would otherwise keep waiting.
		Futures.onDone(this.services.instancesAsync(this.service), (found, failure) -> {
			if (failure != null) {
				this.context.execute(() -> fail(failure));
			}
		});
	}

	private void fail(Throwable failure) {
		if (this.instances == null) {
			publish(unavailable("cannot be looked up", failure));
		}
	}

	/** Returns one group for each instance, since calls are distributed over groups. */
	@Override
	protected StatusOr<List<EquivalentAddressGroup>> find(List<KvServiceInstance> known) {
		List<EquivalentAddressGroup> found = new ArrayList<>();
		List<String> unknown = new ArrayList<>();
		for (KvServiceInstance instance : known) {
			int port = (instance.port() > 0) ? instance.port() : this.defaultPort;
			try {
				List<SocketAddress> addresses = Stream.of(InetAddress.getAllByName(instance.host()))
					.<SocketAddress>map((address) -> new InetSocketAddress(address, port))
					.toList();
				found.add(new EquivalentAddressGroup(addresses));
			}
			catch (UnknownHostException ex) {
				unknown.add(instance.host());
			}
			catch (IllegalArgumentException ex) {
				// Any client can write an address, so its port may be out of range.
				unknown.add(instance.address());
			}
		}
		if (found.isEmpty()) {
			return unavailable(unknown.isEmpty() ? "has no instances" : "is at unknown hosts: " + unknown, null);
		}
		return StatusOr.fromValue(found);
	}

	private StatusOr<List<EquivalentAddressGroup>> unavailable(String reason, @Nullable Throwable cause) {
		return StatusOr
			.fromStatus(Status.UNAVAILABLE.withDescription("The service " + Text.quote(this.service) + " " + reason)
				.withCause(cause));
	}

	/** Called on threads of the client. */
	private final class Instances implements KvServiceListener {

		@Override
		public void onInstances(List<KvServiceInstance> known) {
			ServiceResolver.this.context.execute(() -> {
				ServiceResolver.this.instances = known;
				resolve(known);
			});
		}

		@Override
		public void onFailed(RuntimeException cause) {
			ServiceResolver.this.context.execute(() -> fail(cause));
		}

	}

}
