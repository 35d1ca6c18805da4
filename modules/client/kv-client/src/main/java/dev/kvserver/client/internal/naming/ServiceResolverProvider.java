package dev.kvserver.client.internal.naming;

import java.net.URI;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.naming.KvServices;

/**
 * Supports gRPC targets like {@code etcd:///orders}, for channels that have
 * {@link KvServices#NAME_RESOLVER_ARG}. gRPC finds it with
 * {@link java.util.ServiceLoader}.
 */
public final class ServiceResolverProvider extends NameResolverProvider {

	private static final String SCHEME = "etcd";

	/** Lower than DNS, which remains the default for targets without a scheme. */
	private static final int PRIORITY = 4;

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
		if (!SCHEME.equals(target.getScheme())) {
			return null;
		}
		KvServices services = args.getArg(KvServices.NAME_RESOLVER_ARG);
		if (services == null) {
			throw new IllegalArgumentException("The channel of " + target
					+ " has no KvServices: call setNameResolverArg(KvServices.NAME_RESOLVER_ARG, ...)");
		}
		String path = (target.getPath() != null) ? target.getPath() : target.getSchemeSpecificPart();
		return new ServiceResolver(services, path.startsWith("/") ? path.substring(1) : path, args);
	}

}
