package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;

import io.grpc.BindableService;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;

/**
 * Creates the Inspect service. The provider is found by {@link ServiceLoader}, and
 * implemented by the module {@code kv-console}.
 */
public interface InspectProvider {

	/**
	 * Returns the provider on the class path, or a default whose service only implements
	 * {@code BackUp}.
	 */
	static InspectProvider find() {
		return ServiceLoader.load(InspectProvider.class, InspectProvider.class.getClassLoader())
			.findFirst()
			.orElse((options, engine, clientUrls, cluster) -> new BackUpService(engine));
	}

	/**
	 * Creates the service for an engine.
	 * @param clientUrls returns the client URLs
	 * @param cluster returns the state of all servers, {@code null} if it is not known
	 */
	BindableService create(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls,
			Supplier<@Nullable KvClusterStatus> cluster);

}
