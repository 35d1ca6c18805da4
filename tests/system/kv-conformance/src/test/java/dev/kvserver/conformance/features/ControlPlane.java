package dev.kvserver.conformance.features;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import io.grpc.stub.StreamObserver;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.Address;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.AggregatedConfigSource;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.ConfigSource;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.Locality;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.SocketAddress;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.Endpoint;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.LbEndpoint;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.listener.v3.ApiListener;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.listener.v3.Listener;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.route.v3.Route;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.route.v3.RouteAction;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.route.v3.RouteMatch;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.route.v3.VirtualHost;
import io.grpc.xds.shaded.io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.grpc.xds.shaded.io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.*;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;

/** An xDS control plane for one service. */
final class ControlPlane extends AggregatedDiscoveryServiceGrpc.AggregatedDiscoveryServiceImplBase {

	private final Map<String, Any> resources = new HashMap<>();

	/**
	 * Creates a control plane.
	 * @param name the name of the service
	 * @param port its port on this machine
	 */
	ControlPlane(String name, int port) {
		add(listener(name));
		add(Cluster.newBuilder()
			.setName(name)
			.setType(Cluster.DiscoveryType.EDS)
			.setEdsClusterConfig(Cluster.EdsClusterConfig.newBuilder()
				.setEdsConfig(ConfigSource.newBuilder().setAds(AggregatedConfigSource.getDefaultInstance())))
			.build());
		SocketAddress address = SocketAddress.newBuilder().setAddress("127.0.0.1").setPortValue(port).build();
		add(ClusterLoadAssignment.newBuilder()
			.setClusterName(name)
			.addEndpoints(LocalityLbEndpoints.newBuilder()
				.setLocality(Locality.newBuilder().setRegion("here"))
				.setLoadBalancingWeight(UInt32Value.of(1))
				.addLbEndpoints(LbEndpoint.newBuilder()
					.setEndpoint(Endpoint.newBuilder().setAddress(Address.newBuilder().setSocketAddress(address)))))
			.build());
	}

	private static Listener listener(String name) {
		RouteConfiguration routes = RouteConfiguration.newBuilder()
			.addVirtualHosts(VirtualHost.newBuilder()
				.addDomains("*")
				.addRoutes(Route.newBuilder()
					.setMatch(RouteMatch.newBuilder().setPrefix(""))
					.setRoute(RouteAction.newBuilder().setCluster(name))))
			.build();
		HttpConnectionManager manager = HttpConnectionManager.newBuilder()
			.setRouteConfig(routes)
			.addHttpFilters(
					HttpFilter.newBuilder().setName("router").setTypedConfig(Any.pack(Router.getDefaultInstance())))
			.build();
		return Listener.newBuilder()
			.setName(name)
			.setApiListener(ApiListener.newBuilder().setApiListener(Any.pack(manager)))
			.build();
	}

	private void add(Message resource) {
		Any packed = Any.pack(resource);
		this.resources.put(packed.getTypeUrl(), packed);
	}

	@Override
	public StreamObserver<DiscoveryRequest> streamAggregatedResources(StreamObserver<DiscoveryResponse> responses) {
		return new StreamObserver<>() {

			@Override
			public void onNext(DiscoveryRequest request) {
				Any resource = ControlPlane.this.resources.get(request.getTypeUrl());
				// A request with a nonce only acknowledges a response.
				if (resource != null && request.getResponseNonce().isEmpty()) {
					responses.onNext(DiscoveryResponse.newBuilder()
						.setTypeUrl(request.getTypeUrl())
						.setVersionInfo("1")
						.setNonce("1")
						.addAllResources(List.of(resource))
						.build());
				}
			}

			@Override
			public void onError(Throwable cause) {
				// The client has closed the connection.
			}

			@Override
			public void onCompleted() {
				responses.onCompleted();
			}

		};
	}

}
