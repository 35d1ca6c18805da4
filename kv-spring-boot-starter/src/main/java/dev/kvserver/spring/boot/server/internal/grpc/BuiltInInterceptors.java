package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Map;

import dev.kvserver.api.Clock;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.internal.shared.extension.MappedAuthenticator;
import dev.kvserver.spring.boot.server.properties.AuthProperties;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import dev.kvserver.spring.boot.server.properties.PrincipalMapping;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;

/**
 * The names of the built-in interceptors, and factory methods for the interceptors that
 * need setup.
 */
public final class BuiltInInterceptors {

	/** The bean name of the built-in {@code observation} interceptor. */
	public static final String OBSERVATION_BEAN = "kvObservationInterceptor";

	/**
	 * The name of the bean that decides whether Spring's server observes etcd's calls.
	 */
	public static final String OBSERVATION_PREDICATE_BEAN = "kvGrpcObservationPredicate";

	/**
	 * The name of the bean that applies the login limit before the global interceptors on
	 * Spring's gRPC server.
	 */
	public static final String LOGIN_LIMIT_BEAN = "kvLoginLimitInterceptor";

	/** The names that {@code kv.server.interceptors.exclude} accepts. */
	static final List<String> NAMES = List.of("observation", "audit", "deny", "read-only", "rate-limit", "guard");

	/**
	 * The bean names of the built-in interceptors. The {@code guard} interceptor has no
	 * entry, since it combines all {@link KvGuard} beans.
	 */
	static final Map<String, String> BEANS = Map.of("observation", OBSERVATION_BEAN, "audit", "kvAuditInterceptor",
			"deny", "kvDenyInterceptor", "read-only", "kvReadOnlyInterceptor", "rate-limit", "kvRateLimitInterceptor",
			"login-limit", LOGIN_LIMIT_BEAN);

	private static final Log logger = LogFactory.getLog(BuiltInInterceptors.class);

	private static final String RATE_LIMIT = InterceptorProperties.PREFIX + "rate-limit.";

	private BuiltInInterceptors() {
	}

	/**
	 * Combines the guards into one interceptor. Returns {@code null} if there are no
	 * guards.
	 */
	static @Nullable ServerInterceptor guard(List<KvGuard> guards, ApplicationContext context) {
		if (guards.isEmpty()) {
			return null;
		}
		KvGuard all = (effect) -> guards.stream().allMatch((guard) -> guard.allows(effect));
		KvGuard secured = GrpcLibraries.hasGrpcSecurity(context) ? SecurityGuards.withCaller(all) : all;
		boolean nonBlocking = guards.stream().allMatch(KvGuard::isNonBlocking);
		return KvInterceptors.guard(nonBlocking ? KvGuard.nonBlocking(secured) : secured);
	}

	/**
	 * Returns an authenticator that tries the principal mappings, if any, before the
	 * application's authenticator.
	 */
	static @Nullable KvAuthenticator authenticator(AuthProperties properties, @Nullable KvAuthenticator own,
			ApplicationContext context) {
		if (own != null && Boolean.FALSE.equals(properties.getEnabled())) {
			logger.warn("The KvAuthenticator does not protect the KV server while authentication is disabled: every "
					+ "caller can then use all keys. Set 'kv.server.auth.enabled=true'");
		}
		List<PrincipalMapping> principals = properties.getPrincipals();
		if (principals.isEmpty()) {
			return own;
		}
		if (!GrpcLibraries.hasGrpcSecurity(context)) {
			throw new InvalidConfigurationPropertyValueException(PrincipalAuthenticator.PROPERTY + "[0].user",
					principals.get(0).getUser(),
					"Principals come from Spring Security. Add the dependency 'spring-boot-starter-security', "
							+ "and do not exclude 'spring-boot-starter-grpc-server'.");
		}
		KvAuthenticator mappings = new PrincipalAuthenticator(principals);
		return (own != null) ? new MappedAuthenticator(mappings, own) : mappings;
	}

	/**
	 * Creates the rate limit, or returns {@code null} if the properties set none. The
	 * limit uses the system clock, since the server's clock may be a manual clock that
	 * does not advance by itself.
	 */
	public static @Nullable ServerInterceptor rateLimit(InterceptorProperties properties) {
		InterceptorProperties.RateLimit limit = properties.getRateLimit();
		return isLimited(properties) ? KvInterceptors.rateLimit(rate(limit), burst(limit),
				limit.getPer() == InterceptorProperties.Per.USER, Clock.system()) : null;
	}

	/**
	 * Creates the limit on failed logins, or returns {@code null} if the properties set
	 * no limit.
	 */
	public static @Nullable KvLoginLimit loginLimit(InterceptorProperties properties) {
		InterceptorProperties.RateLimit limit = properties.getRateLimit();
		return isLimited(properties) ? SecurityInterceptors.loginLimit(rate(limit), burst(limit), Clock.system())
				: null;
	}

	/**
	 * Returns an interceptor that applies {@link KvLoginLimit#before()} to calls to
	 * etcd's services, and ignores other calls.
	 */
	public static ServerInterceptor beginningOf(KvLoginLimit logins) {
		return new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				return EtcdServices.NAMES.contains(call.getMethodDescriptor().getServiceName())
						? logins.before().interceptCall(call, headers, next) : next.startCall(call, headers);
			}

		};
	}

	private static boolean isLimited(InterceptorProperties properties) {
		InterceptorProperties.RateLimit limit = properties.getRateLimit();
		return (limit.getCallsPerSecond() != null || limit.getBurst() != null)
				&& !properties.getExclude().contains("rate-limit");
	}

	private static double rate(InterceptorProperties.RateLimit properties) {
		Double rate = properties.getCallsPerSecond();
		if (rate == null || !(rate >= 1e-6)) {
			throw new InvalidConfigurationPropertyValueException(RATE_LIMIT + "calls-per-second", rate,
					"A rate limit needs a number above 0. For no limit, remove its properties, or add 'rate-limit' to '"
							+ InterceptorProperties.PREFIX + "exclude'.");
		}
		return rate;
	}

	private static int burst(InterceptorProperties.RateLimit properties) {
		Integer burst = properties.getBurst();
		if (burst != null && burst < 1) {
			throw new InvalidConfigurationPropertyValueException(RATE_LIMIT + "burst", burst, "It must be at least 1.");
		}
		return (burst != null) ? burst : (int) Math.ceil(rate(properties));
	}

}
