package dev.kvserver.console.internal;

import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.InspectProvider;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import io.grpc.BindableService;
import org.jspecify.annotations.Nullable;

/** Provides the service Inspect, by which the console reads a server. */
public final class ConsoleInspectProvider implements InspectProvider {

	@Override
	public BindableService create(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls,
			Supplier<@Nullable KvClusterStatus> cluster) {
		return new InspectService(engine, new MemberInspection(options, engine, clientUrls, cluster));
	}

}
