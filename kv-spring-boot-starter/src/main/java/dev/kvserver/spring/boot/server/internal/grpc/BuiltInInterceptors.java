package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Map;

import dev.kvserver.api.Clock;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;

import static java.util.Objects.requireNonNull;

/**
 * The names and the order of the built-in interceptors, and the setup of some of them.
 */
public final class BuiltInInterceptors {

	static final String OBSERVATION = "observation";

	static final String GUARD = "guard";

	/** Interceptors that run before the beans, to see calls that the beans reject. */
	static final List<String> FIRST = List.of(OBSERVATION, "audit");

	/** Interceptors that run after the beans, which may authenticate the caller. */
	static final List<String> LAST = List.of("deny", "read-only", "rate-limit", GUARD);

	/** The names of their beans. The guard consists of all {@link KvGuard} beans. */
	static final Map<String, String> BEANS = Map.of(OBSERVATION, InterceptorChain.OBSERVATION_BEAN, "audit",
			"kvAuditInterceptor", "deny", "kvDenyInterceptor", "read-only", "kvReadOnlyInterceptor", "rate-limit",
			"kvRateLimitInterceptor");

	private static final String RATE_LIMIT = InterceptorProperties.PREFIX + "rate-limit.";

	private BuiltInInterceptors() {
	}

	/** Returns the interceptor with a name, or {@code null} if it is not enabled. */
	static @Nullable ServerInterceptor find(String name, ApplicationContext context) {
		String bean = BEANS.get(name);
		if (bean == null) {
			return guard(context);
		}
		return (context.containsLocalBean(bean) && context.getBean(bean) instanceof ServerInterceptor found) ? found
				: null;
	}

	private static @Nullable ServerInterceptor guard(ApplicationContext context) {
		List<KvGuard> guards = new InterceptorBeans(context).createAll(KvGuard.class);
		if (guards.isEmpty()) {
			return null;
		}
		KvGuard all = (effect) -> guards.stream().allMatch((guard) -> guard.allows(effect));
		return KvInterceptors.guard(GrpcLibraries.hasGrpcSecurity(context) ? SecurityGuards.withCaller(all) : all);
	}

	/**
	 * Creates the rate limit, or returns {@code null} if the properties set none. It uses
	 * the system clock, since the server's clock can be one that does not advance itself.
	 */
	public static @Nullable ServerInterceptor rateLimit(InterceptorProperties.RateLimit properties) {
		Double rate = properties.getCallsPerSecond();
		Integer burst = properties.getBurst();
		if (rate == null && burst == null) {
			return null;
		}
		if (rate == null || !(rate >= 1e-6)) {
			throw new InvalidConfigurationPropertyValueException(RATE_LIMIT + "calls-per-second", rate,
					"A rate limit needs a number above 0. For no limit, remove its properties, or add 'rate-limit' to '"
							+ InterceptorProperties.PREFIX + "exclude'.");
		}
		if (burst != null && burst < 1) {
			throw new InvalidConfigurationPropertyValueException(RATE_LIMIT + "burst", burst, "It must be at least 1.");
		}
		return KvInterceptors.rateLimit(rate, burst(properties), properties.getPer() == InterceptorProperties.Per.USER,
				Clock.system());
	}

	/** Creates the limit of guesses that belongs to a valid rate limit. */
	static KvLoginLimit loginLimit(InterceptorProperties.RateLimit properties) {
		return SecurityInterceptors.loginLimit(requireNonNull(properties.getCallsPerSecond()), burst(properties),
				Clock.system());
	}

	private static int burst(InterceptorProperties.RateLimit properties) {
		Integer burst = properties.getBurst();
		return (burst != null) ? burst : (int) Math.ceil(requireNonNull(properties.getCallsPerSecond()));
	}

}
