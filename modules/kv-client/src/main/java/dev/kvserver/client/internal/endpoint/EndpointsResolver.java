package dev.kvserver.client.internal.endpoint;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Resolves the hosts of a fixed list of endpoints, again when gRPC has lost a connection.
 * The certificate of a server must match the host of its endpoint.
 */
final class EndpointsResolver extends NameResolver {

	private final List<Endpoint> endpoints;

	private final SynchronizationContext context;

	private final Executor lookups;

	/** This and the following fields are only used in the synchronization context. */
	private @Nullable Listener2 listener;

	private boolean resolving;

	private boolean stopped;

	EndpointsResolver(List<Endpoint> endpoints, Args args) {
		this.endpoints = endpoints;
		this.context = args.getSynchronizationContext();
		this.lookups = requireNonNull(args.getOffloadExecutor());
	}

	@Override
	public String getServiceAuthority() {
		return this.endpoints.get(0).authority();
	}

	@Override
	public void start(Listener2 target) {
		this.listener = target;
		resolve();
	}

	@Override
	public void refresh() {
		resolve();
	}

	@Override
	public void shutdown() {
		this.stopped = true;
	}

	private void resolve() {
		if (this.resolving || this.stopped) {
			return;
		}
		this.resolving = true;
		this.lookups.execute(() -> {
			StatusOr<List<EquivalentAddressGroup>> found = find();
			this.context.execute(() -> {
				this.resolving = false;
				publish(found);
			});
		});
	}

	private void publish(StatusOr<List<EquivalentAddressGroup>> found) {
		Listener2 target = this.listener;
		if (!this.stopped && target != null) {
			target.onResult2(ResolutionResult.newBuilder().setAddressesOrError(found).build());
		}
	}

	/** Returns all addresses that are found, and an error only if there are none. */
	private StatusOr<List<EquivalentAddressGroup>> find() {
		List<EquivalentAddressGroup> found = new ArrayList<>();
		List<String> unknown = new ArrayList<>();
		for (Endpoint endpoint : this.endpoints) {
			Attributes name = Attributes.newBuilder()
				.set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, endpoint.authority())
				.build();
			try {
				for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
					found.add(new EquivalentAddressGroup(new InetSocketAddress(address, endpoint.port()), name));
				}
			}
			catch (UnknownHostException ex) {
				unknown.add(endpoint.host());
			}
		}
		return found.isEmpty() ? StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("Unknown hosts: " + unknown))
				: StatusOr.fromValue(found);
	}

}
