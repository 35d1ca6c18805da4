package dev.kvserver.server.internal.transport.gateway;

import java.util.function.Supplier;

import com.google.common.base.Suppliers;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;

/** The routes of a gateway for web pages: below another prefix, and without WebSocket. */
public final class PageApiRoutes implements HttpTree {

	private final String prefix;

	private final Supplier<GatewayRoutes> gateway;

	/**
	 * Creates the routes.
	 * @param prefix replaces the prefix of the gateway
	 * @param gateway called once, for the first request
	 */
	public PageApiRoutes(String prefix, Supplier<GatewayRoutes> gateway) {
		this.prefix = prefix;
		this.gateway = Suppliers.memoize(gateway::get)::get;
	}

	@Override
	public String prefix() {
		return this.prefix;
	}

	@Override
	public HttpRoute find(String method, String path) {
		GatewayRoutes routes = this.gateway.get();
		return routes.find(method, routes.prefix() + path.substring(this.prefix.length()));
	}

}
