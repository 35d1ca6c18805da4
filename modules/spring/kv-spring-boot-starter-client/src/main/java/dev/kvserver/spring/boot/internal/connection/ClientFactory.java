package dev.kvserver.spring.boot.internal.connection;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/**
 * Creates clients from {@code kv.client} and the connection details. An exception for an
 * invalid value contains the name of the property.
 */
public final class ClientFactory {

	/** The error message for an application that has no server to use. */
	public static final String NO_ENDPOINTS = "The property 'kv.client.endpoints' is not set, "
			+ "and this application has no embedded KV server.";

	/** What to do about {@link #NO_ENDPOINTS}. */
	public static final String NO_ENDPOINTS_ACTION = "Set 'kv.client.endpoints' to the addresses of "
			+ "a KV Server or an etcd, such as 'localhost:2379'. To run the server in this application, "
			+ "add 'dev.kvserver:kv-spring-boot-starter'.";

	private static final List<String> ENDPOINTS_DEFAULT = List.of("localhost:2379");

	private static final String PREFIX = "kv.client.";

	private static final String JETCD = "io.etcd.jetcd.Client";

	private final KvClientProperties properties;

	private final KvConnectionDetails details;

	private final @Nullable SslBundles bundles;

	public ClientFactory(KvClientProperties properties, KvConnectionDetails details, @Nullable SslBundles bundles) {
		this.properties = properties;
		this.details = details;
		this.bundles = bundles;
	}

	/** Returns a builder of a client of the store, with the properties applied. */
	public KvClientBuilder client(KvStore store) {
		KvClientBuilder builder = KvClient.builder(store);
		builder.namespace(Objects.requireNonNullElse(this.properties.getNamespace(), ""));
		set("request-timeout", this.properties.getRequestTimeout(), builder::requestTimeout);
		Duration backoff = this.properties.getRetry().getBackoff();
		set("retry.backoff", backoff, (first) -> builder.backoff(first, first));
		set("retry.max-backoff", this.properties.getRetry().getMaxBackoff(),
				(longest) -> builder.backoff(backoff, longest));
		KvClientProperties.Budgets budgets = this.properties.getBudgets();
		budget("sessions", budgets.getSessions(), builder::sessionBudgetBytes);
		budget("caches", budgets.getCaches(), builder::cacheBudgetBytes);
		budget("rate-limits", budgets.getRateLimits(), builder::rateLimitBudgetBytes);
		return builder;
	}

	private static void budget(String feature, @Nullable DataSize size, LongFunction<?> option) {
		if (size != null) {
			set("budgets." + feature, size, (value) -> option.apply(value.toBytes()));
		}
	}

	/**
	 * Rejects properties that have no effect with the embedded server. A username is
	 * allowed if jetcd is present, since jetcd's client also logs in to the embedded
	 * server.
	 */
	public void checkEmbedded() {
		reject("tls.bundle", (this.details.getSslBundle() != null) ? this.properties.getTls().getBundle() : null,
				"'kv.client.endpoints'");
		if (!ClassUtils.isPresent(JETCD, null)) {
			reject("username", this.details.getUsername(), "'kv.client.endpoints' or jetcd");
		}
	}

	private static void reject(String property, @Nullable String value, String needed) {
		if (value != null) {
			throw new InvalidConfigurationPropertyValueException(PREFIX + property, value,
					"It has no effect with the embedded server, and requires " + needed + ".");
		}
	}

	/** Returns a builder of the connection, with the properties applied. */
	public GrpcKvStoreBuilder channel() {
		GrpcKvStoreBuilder builder = withEndpoints(() -> GrpcKvStore.builder(endpoints()));
		String username = this.details.getUsername();
		if (username != null) {
			builder.user(username, Objects.requireNonNullElse(this.details.getPassword(), ""));
		}
		SslContext tls = tls();
		if (tls != null) {
			builder.credentials(NettySslContextChannelCredentials.create(tls));
		}
		set("connect-timeout", this.properties.getConnectTimeout(), builder::connectTimeout);
		set("request-timeout", this.properties.getRequestTimeout(), builder::requestTimeout);
		keepalive(this.properties.getKeepalive(), builder);
		retry(this.properties.getRetry(), builder);
		builder.loadBalancing(this.properties.getLoadBalancing().policy());
		return builder;
	}

	/** Returns the SSL context for the bundle, {@code null} if there is none. */
	@Nullable SslContext tls() {
		SslBundle bundle = this.details.getSslBundle();
		return (bundle != null) ? ClientTls.context(bundle, this.properties.getTls().getBundle(), this.bundles) : null;
	}

	/** Sets one value at a time, to know which one is invalid. */
	private static void keepalive(KvClientProperties.Keepalive keepalive, GrpcKvStoreBuilder builder) {
		set("keepalive.time", keepalive.getTime(), (time) -> builder.keepalive(time, time, false));
		set("keepalive.timeout", keepalive.getTimeout(),
				(timeout) -> builder.keepalive(keepalive.getTime(), timeout, keepalive.isWithoutCalls()));
	}

	private static void retry(KvClientProperties.Retry retry, GrpcKvStoreBuilder builder) {
		Duration any = Duration.ofSeconds(1);
		set("retry.max-attempts", retry.getMaxAttempts(), (attempts) -> builder.retry(attempts, any, any));
		set("retry.backoff", retry.getBackoff(), (first) -> builder.retry(retry.getMaxAttempts(), first, first));
		set("retry.max-backoff", retry.getMaxBackoff(),
				(longest) -> builder.retry(retry.getMaxAttempts(), retry.getBackoff(), longest));
	}

	/** Creates the store, without waiting for a connection. */
	public GrpcKvStore connect(GrpcKvStoreBuilder builder) {
		return withEndpoints(builder::build);
	}

	private <T> T withEndpoints(Supplier<T> step) {
		return OptionsMapper.convert(PREFIX + "endpoints", String.join(",", endpoints()), step);
	}

	/** Returns the addresses of the external servers. */
	public List<String> endpoints() {
		if (this.details.getEndpoints().isEmpty() && BootstrapServer.Provider.find() == null) {
			throw new InvalidPropertiesException(NO_ENDPOINTS, NO_ENDPOINTS_ACTION);
		}
		return this.details.getEndpoints().isEmpty() ? ENDPOINTS_DEFAULT : this.details.getEndpoints();
	}

	private static <T> void set(String property, T value, Function<T, ?> option) {
		OptionsMapper.convert(PREFIX + property, value, () -> option.apply(value));
	}

}
