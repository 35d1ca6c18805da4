package dev.kvserver.spring.boot.internal.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

import dev.kvserver.api.internal.Libraries;
import dev.kvserver.client.naming.KvServices;
import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelBuilder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientDefaultServiceConfigCustomizer;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties;
import org.springframework.core.env.PropertyResolver;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;

/**
 * Configures Spring Boot's gRPC channels with targets such as {@code etcd:///orders}.
 * Calls are distributed over all instances by round robin, and an instance with many
 * failed calls is ejected for a while. The properties of a channel take precedence.
 *
 * @param <T> the type of channel builder
 */
public final class ServiceChannels<T extends ManagedChannelBuilder<T>>
		implements GrpcChannelBuilderCustomizer<T>, GrpcClientDefaultServiceConfigCustomizer {

	private static final String SCHEME = "etcd:";

	private static final String ROUND_ROBIN = "round_robin";

	private static final int MAX_ATTEMPTS = 5;

	static {
		LoadBalancerRegistry.getDefaultRegistry().register(new OutlierDetection());
	}

	private final KvServices services;

	private final GrpcClientProperties properties;

	private final PropertyResolver placeholders;

	private final int attempts;

	private final Duration outlierInterval;

	/**
	 * Creates the customizer.
	 * @param services the services
	 * @param properties the properties of the channels
	 * @param placeholders resolves placeholders in targets
	 * @param attempts the maximum number of attempts for a call
	 * @param outlierInterval the interval at which failures of instances are compared
	 */
	public ServiceChannels(KvServices services, GrpcClientProperties properties, PropertyResolver placeholders,
			int attempts, Duration outlierInterval) {
		if (attempts < 1 || attempts > MAX_ATTEMPTS) {
			throw new InvalidConfigurationPropertyValueException("kv.discovery.max-attempts", attempts,
					"It must be from 1 to " + MAX_ATTEMPTS + ".");
		}
		this.services = services;
		this.properties = properties;
		this.placeholders = placeholders;
		this.attempts = attempts;
		this.outlierInterval = outlierInterval;
	}

	@Override
	public void customize(String target, T builder) {
		if (isService(target)) {
			builder.setNameResolverArg(KvServices.NAME_RESOLVER_ARG, this.services);
		}
	}

	/** The target may be the name of a channel that has properties. */
	private boolean isService(String target) {
		GrpcClientProperties.Channel channel = this.properties.getChannel().get(target);
		String uri = (channel != null) ? channel.getTarget() : target;
		return this.placeholders.resolvePlaceholders(uri).startsWith(SCHEME);
	}

	@Override
	public void customize(String target, Map<String, Object> serviceConfig) {
		if (!isService(target)) {
			return;
		}
		if (policy(target).equals(ROUND_ROBIN)) {
			Libraries.require("grpc-java 1.80.0", PickResult.class, () -> neededByOutlierDetection());
			serviceConfig.putIfAbsent("loadBalancingConfig",
					List.of(Map.of(OutlierDetection.POLICY, outlierDetection())));
		}
		if (this.attempts > 1) {
			serviceConfig.putIfAbsent("methodConfig",
					List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retryPolicy())));
		}
	}

	private String policy(String target) {
		Map<String, GrpcClientProperties.Channel> channels = this.properties.getChannel();
		GrpcClientProperties.Channel channel = channels.getOrDefault(target, channels.get("default"));
		return (channel != null) ? channel.getDefault().getLoadBalancingPolicy() : ROUND_ROBIN;
	}

	private Map<String, Object> outlierDetection() {
		Map<String, Object> failures = Map.of("threshold", 85.0, "minimumHosts", 3.0, "requestVolume", 20.0);
		return Map.of("interval", seconds(this.outlierInterval), "failurePercentageEjection", failures, "childPolicy",
				List.of(Map.of(ROUND_ROBIN, Map.of())));
	}

	private Map<String, Object> retryPolicy() {
		return Map.of("maxAttempts", (double) this.attempts, "initialBackoff", "0.05s", "maxBackoff", "1s",
				"backoffMultiplier", 2.0, "retryableStatusCodes", List.of("UNAVAILABLE"));
	}

	private static String seconds(Duration duration) {
		return duration.toMillis() / 1000.0 + "s";
	}

	private static Object neededByOutlierDetection() {
		return (BiFunction<PickResult, ClientStreamTracer.Factory, ?>) PickResult::copyWithStreamTracerFactory;
	}

}
