package dev.kvserver.spring.boot.server.internal.testing;

import java.util.HashMap;
import java.util.Map;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/**
 * If the application's gRPC server serves a test's store, moves that server to a free
 * port on the loopback interface. Test properties and system properties take precedence.
 */
final class ApplicationServerPort {

	private static final boolean DEVH_PRESENT = ClassUtils.isPresent("net.devh.boot.grpc.server.service.GrpcService",
			ApplicationServerPort.class.getClassLoader());

	private ApplicationServerPort() {
	}

	/** Called when the environment has all its properties, and no bean exists yet. */
	static void isolate(ConfigurableEnvironment environment) {
		Binder binder = Binder.get(environment);
		if (!IsolationDefaults.appliesTo(environment)
				|| !hasValue(binder, "kv.server.grpc.expose-on-application-server", "true")) {
			return;
		}
		Map<String, Object> properties = new HashMap<>();
		if (!hasValue(binder, "spring.grpc.server.enabled", "false")) {
			properties.put("spring.grpc.server.address", "127.0.0.1");
			properties.put("spring.grpc.server.port", "0");
			// Force TCP, since the application may be configured for a domain socket.
			properties.put("spring.grpc.server.netty.transport", "tcp");
		}
		if (DEVH_PRESENT && !hasValue(binder, "grpc.server.port", "-1")) {
			properties.put("grpc.server.address", "127.0.0.1");
			properties.put("grpc.server.port", "0");
		}
		environment.getPropertySources()
			.addBefore(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
					new MapPropertySource("kvTestApplicationServer", properties));
	}

	/**
	 * Compares the value as text. Converting it could fail, since it may refer to a
	 * variable that is only set in a deployment.
	 */
	private static boolean hasValue(Binder binder, String name, String value) {
		return value.equalsIgnoreCase(binder.bind(name, String.class).orElse(null));
	}

}
