package dev.kvserver.client.internal.endpoint;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.Status;
import io.grpc.StatusOr;

/**
 * Resolves the hosts of a fixed list of endpoints, and resolves them again when gRPC has
 * lost a connection. The certificate of a server must match the host of its endpoint.
 */
final class EndpointsResolver extends HostsResolver<List<Endpoint>> {

	private final List<Endpoint> endpoints;

	EndpointsResolver(List<Endpoint> endpoints, Args args) {
		super(args);
		this.endpoints = endpoints;
	}

	@Override
	public String getServiceAuthority() {
		return this.endpoints.get(0).authority();
	}

	@Override
	public void refresh() {
		resolve(this.endpoints);
	}

	/** Returns all addresses that are found, and an error only if there are none. */
	@Override
	protected StatusOr<List<EquivalentAddressGroup>> find(List<Endpoint> known) {
		List<EquivalentAddressGroup> found = new ArrayList<>();
		List<String> unknown = new ArrayList<>();
		for (Endpoint endpoint : known) {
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
