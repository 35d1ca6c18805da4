package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Creates the options from the properties alone, as in an application without beans. */
public final class MappedOptions {

	private MappedOptions() {
	}

	public static KvServerOptions of(KvServerProperties server, KvClusterProperties cluster,
			@Nullable SslBundles bundles) {
		return ServerOptionsMapper
			.builder(server, cluster, "default", bundles, PodDefaults.current().store(server.getStore()),
					server.getGrpc().getKeepalive().options())
			.build();
	}

}
