package dev.kvserver.spring.boot.server.internal.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.server.internal.grpc.ExposedServices;
import dev.kvserver.spring.boot.server.internal.grpc.ServletGrpcServer;
import dev.kvserver.spring.boot.server.internal.grpc.SpringGrpcServer;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** Warns about properties that are set for a disabled gRPC server. */
public final class UnusedSettings {

	/** The name of the bean that logs the warnings. */
	public static final String BEAN_NAME = "kvUnusedSettingsWarning";

	/**
	 * The properties that only affect Spring Boot's gRPC server. Other properties with
	 * this prefix also configure interceptors, or turn the server off.
	 */
	private static final List<String> SPRING_SERVER_PROPERTIES = below("spring.grpc.server.", "port", "address", "ssl",
			"keepalive", "inbound", "shutdown", "netty", "inprocess", "reflection");

	private static final List<String> CLIENT_PORT_PROPERTIES = below("kv.", "console", "server.v2",
			"server.listen.addresses", "server.listen.http-addresses", "server.grpc.max-concurrent-streams",
			"server.grpc.max-metadata-size", "server.grpc.max-resets");

	private static final List<String> ALSO_ON_METRICS_PORT = below("kv.server.", "http", "listen.max-connections",
			"grpc.transport", "grpc.event-loop-threads");

	private static final List<String> ALSO_IN_PROCESS = below("kv.server.grpc.", "services", "reflection");

	private static final List<String> ALSO_ON_OTHER_SERVERS = below("kv.server.grpc.keepalive.", "permit.time",
			"permit.without-calls", "time", "timeout", "connection");

	private static final Log logger = LogFactory.getLog(UnusedSettings.class);

	private final ApplicationContext context;

	public UnusedSettings(ApplicationContext context) {
		this.context = context;
	}

	private static List<String> below(String prefix, String... names) {
		return Stream.of(names).map((name) -> prefix + name).toList();
	}

	/** Logs one warning for each disabled server for which properties are set. */
	public void log(KvServerProperties properties) {
		if (!SpringGrpcServer.existsIn(this.context) && !ServletGrpcServer.existsIn(this.context)) {
			warn(SPRING_SERVER_PROPERTIES,
					"Spring Boot's gRPC server is off. The client port of the KV server has its settings "
							+ "below 'kv.server'. To serve etcd on the application's gRPC server, "
							+ "see docs/embed/grpc-server.md");
		}
		if (!properties.getListen().isEnabled()) {
			List<String> unused = new ArrayList<>();
			if (properties.getListen().getMetricsAddresses().isEmpty()) {
				unused.addAll(ALSO_ON_METRICS_PORT);
			}
			unused.addAll(CLIENT_PORT_PROPERTIES);
			if (!properties.getInProcess().isEnabled()) {
				unused.addAll(ALSO_IN_PROCESS);
			}
			if (!ExposedServices.existIn(this.context)) {
				unused.addAll(ALSO_ON_OTHER_SERVERS);
			}
			warn(unused, "'kv.server.listen.enabled=false' closes the client port");
		}
	}

	private void warn(List<String> candidates, String reason) {
		List<String> names = candidates.stream()
			.flatMap(this::configured)
			.distinct()
			.map((name) -> "'" + name + "'")
			.toList();
		if (!names.isEmpty()) {
			logger.warn(String.join(", ", names) + ((names.size() == 1) ? " has" : " have") + " no effect now, since "
					+ reason);
		}
	}

	/**
	 * Returns the names of the configured properties that match or are nested under the
	 * given name.
	 */
	private Stream<String> configured(String name) {
		Environment environment = this.context.getEnvironment();
		if (environment.containsProperty(name) || environment.containsProperty(name + "[0]")) {
			return Stream.of(name);
		}
		Map<String, String> nested = Binder.get(environment)
			.bind(name, Bindable.mapOf(String.class, String.class))
			.orElseGet(Map::of);
		return nested.keySet().stream().map((key) -> name + "." + key);
	}

}
