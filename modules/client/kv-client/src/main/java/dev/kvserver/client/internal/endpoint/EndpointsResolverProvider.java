package dev.kvserver.client.internal.endpoint;

import java.net.URI;
import java.util.Arrays;
import java.util.List;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import org.jspecify.annotations.Nullable;

/**
 * Supports gRPC targets with several endpoints:
 * {@code kv-endpoints:///host1:2379,host2:2379}. gRPC finds it with
 * {@link java.util.ServiceLoader}.
 */
public final class EndpointsResolverProvider extends NameResolverProvider {

	static final String SCHEME = "kv-endpoints";

	/** Lower than DNS, which remains the default for targets without a scheme. */
	private static final int PRIORITY = 4;

	public static String target(List<Endpoint> endpoints) {
		// The brackets of IPv6 addresses are not allowed in a path.
		return SCHEME + ":///"
				+ String.join(",", endpoints.stream().map(Endpoint::authority).toList())
					.replace("%", "%25")
					.replace("[", "%5B")
					.replace("]", "%5D");
	}

	@Override
	protected boolean isAvailable() {
		return true;
	}

	@Override
	protected int priority() {
		return PRIORITY;
	}

	@Override
	public String getDefaultScheme() {
		return SCHEME;
	}

	@Override
	public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
		String path = target.getPath();
		if (!SCHEME.equals(target.getScheme()) || path == null) {
			return null;
		}
		List<Endpoint> endpoints = Arrays.stream(path.substring(1).split(",")).map(Endpoint::parse).toList();
		return new EndpointsResolver(endpoints, args);
	}

}
