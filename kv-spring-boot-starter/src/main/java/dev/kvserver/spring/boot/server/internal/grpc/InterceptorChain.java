package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.shared.extension.CallerThreadMarker;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.PrincipalMapping;
import io.grpc.ServerInterceptor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.util.function.SingletonSupplier;

/**
 * The interceptors that guard etcd's services on every transport: the built-in ones, the
 * application's {@code @GlobalServerInterceptor} and {@link KvServerInterceptor} beans,
 * and further beans that {@code kv.server.interceptors.order} names. Immutable.
 */
public final class InterceptorChain implements SmartInitializingSingleton {

	/** The name of the bean that is the built-in interceptor {@code observation}. */
	public static final String OBSERVATION_BEAN = "kvObservationInterceptor";

	/** The name of the interceptor of a resource server with JSON Web Tokens. */
	public static final String JWT_BEAN = "jwtAuthenticationProcessInterceptor";

	/** The name of the interceptor of a resource server with opaque tokens. */
	public static final String OPAQUE_TOKEN_BEAN = "opaqueTokenAuthenticationProcessInterceptor";

	private static final Log logger = LogFactory.getLog(InterceptorChain.class);

	private static final List<String> BUILT_IN_NAMES = Stream.of(BuiltInInterceptors.FIRST, BuiltInInterceptors.LAST)
		.flatMap(List::stream)
		.toList();

	private final List<Link> links;

	private final Runnable declarationCheck;

	/** Apply Spring Security's rules for the KV service to other APIs for keys. */
	private final List<ServerInterceptor> methodRules;

	private final Supplier<List<ServerInterceptor>> excludedRules;

	private final boolean springObserves;

	private final Supplier<ServerInterceptor> exceptions;

	private final @Nullable KvAuthenticator authenticator;

	/** Limits password guessing; {@code null} without a rate limit. */
	private final @Nullable KvLoginLimit logins;

	/** Whether the application has an authenticator, which may check passwords. */
	private final boolean ownAuthenticator;

	private InterceptorChain(InterceptorProperties properties, List<PrincipalMapping> principals,
			ApplicationContext context) {
		InterceptorBeans beans = new InterceptorBeans(context);
		checkNames(properties, beans, context);
		List<Link> all = new ArrayList<>(builtIn(BuiltInInterceptors.FIRST, properties, context));
		List<String> chosen = beans.names()
			.stream()
			.filter((name) -> beans.isIncluded(name) || properties.getOrder().contains(name))
			.filter((name) -> !properties.getExclude().contains(name))
			.toList();
		beans.create(chosen, ServerInterceptor.class)
			.forEach((name, bean) -> all.add(new Link(name, bean, beans.isGlobal(name) ? Kind.GLOBAL : Kind.BEAN)));
		all.addAll(builtIn(BuiltInInterceptors.LAST, properties, context));
		all.sort(Comparator.comparingInt((link) -> position(link, properties.getOrder())));
		this.links = List.copyOf(all);
		List<String> handled = Stream.concat(chosen.stream(), properties.getExclude().stream()).toList();
		this.declarationCheck = () -> beans.requireNoneHidden(handled);
		this.methodRules = methodRules(all.stream().map(Link::interceptor), context);
		// The application's server also applies the global ones that are excluded here.
		this.excludedRules = SingletonSupplier
			.of(() -> methodRules(beans.createGlobalOnes(properties.getExclude()::contains), context));
		this.springObserves = beans.springObserves();
		this.exceptions = SingletonSupplier.of(() -> new ExceptionHandling(context));
		this.authenticator = authenticator(principals, context);
		this.logins = (all.stream().anyMatch(Link::isRateLimit)
				&& properties.getRateLimit().getCallsPerSecond() != null)
						? BuiltInInterceptors.loginLimit(properties.getRateLimit()) : null;
		this.ownAuthenticator = context.getBeanProvider(KvAuthenticator.class).getIfAvailable() != null;
	}

	/**
	 * Creates the chain and its beans.
	 * @param properties have the order, the built-in interceptors and the principals
	 * @param options must protect the peer port if the chain restricts clients
	 * @param context contains the beans
	 * @throws InvalidConfigurationPropertyValueException if a name is unknown, or a value
	 * is invalid
	 */
	public static InterceptorChain of(KvServerProperties properties, KvServerOptions options,
			ApplicationContext context) {
		if (properties.getGrpc().getServices().isEmpty()) {
			ApplicationServices.checkDenied(context, properties.getInterceptors(), List.of());
		}
		InterceptorChain chain = new InterceptorChain(properties.getInterceptors(),
				properties.getAuth().getPrincipals(), context);
		chain.restrictions().forEach((restriction) -> PeerSecurity.requireProtection(options, restriction));
		if (chain.ownAuthenticator && !Boolean.TRUE.equals(properties.getAuth().getEnabled())) {
			logger.warn("The KvAuthenticator does not protect the KV server while authentication is disabled: every "
					+ "caller can then use all keys. Set 'kv.server.auth.enabled=true'");
		}
		return chain;
	}

	/** Fails the start if a bean has turned out to be missing in the chain. */
	@Override
	public void afterSingletonsInstantiated() {
		this.declarationCheck.run();
	}

	private static List<ServerInterceptor> methodRules(Stream<ServerInterceptor> interceptors,
			ApplicationContext context) {
		return GrpcLibraries.hasGrpcSecurity(context)
				? interceptors.flatMap((each) -> SecurityGuards.methodRules(each).stream()).toList() : List.of();
	}

	private static void checkNames(InterceptorProperties properties, InterceptorBeans beans,
			ApplicationContext context) {
		List<String> known = Stream.concat(BUILT_IN_NAMES.stream(), beans.names().stream()).toList();
		NameListValidator.checkBeans(context, InterceptorProperties.PREFIX + "order", properties.getOrder(),
				"interceptor", known);
		NameListValidator.checkBeans(context, InterceptorProperties.PREFIX + "exclude", properties.getExclude(),
				"interceptor", known);
	}

	private static List<Link> builtIn(List<String> names, InterceptorProperties properties,
			ApplicationContext context) {
		List<Link> links = new ArrayList<>();
		for (String name : names) {
			ServerInterceptor interceptor = properties.getExclude().contains(name) ? null
					: BuiltInInterceptors.find(name, context);
			if (interceptor != null) {
				links.add(new Link(name, interceptor, Kind.BUILT_IN));
			}
		}
		return links;
	}

	private static int position(Link link, List<String> order) {
		int position = link.isGuard() ? -1 : order.indexOf(link.name());
		return (position >= 0) ? position : order.size();
	}

	private static @Nullable KvAuthenticator authenticator(List<PrincipalMapping> principals,
			ApplicationContext context) {
		KvAuthenticator own = context.getBeanProvider(KvAuthenticator.class).getIfAvailable();
		if (principals.isEmpty()) {
			return own;
		}
		if (!GrpcLibraries.hasGrpcSecurity(context)) {
			throw new InvalidConfigurationPropertyValueException(PrincipalAuthenticator.PROPERTY + "[0].user",
					principals.get(0).getUser(),
					"Principals come from Spring Security. Add the dependency 'spring-boot-starter-security', "
							+ "and do not exclude 'spring-boot-starter-grpc-server'.");
		}
		return new PrincipalAuthenticator(principals, own);
	}

	/**
	 * Returns the names of the interceptors.
	 * @return the names in the order in which a call passes them, empty for none
	 */
	public List<String> names() {
		return this.links.stream().map(Link::name).toList();
	}

	/**
	 * Returns what is known to keep clients from data. Other beans may only observe.
	 * @return descriptions for a message, empty for none
	 */
	private List<String> restrictions() {
		Stream<String> refusing = this.links.stream()
			.filter(Link::restricts)
			.map((link) -> "the interceptor '" + link.name() + "'");
		return Stream.concat(refusing, Stream.ofNullable((this.authenticator != null) ? "the authenticator" : null))
			.toList();
	}

	/**
	 * Returns what determines the user of a call.
	 * @return {@code null} if there are only etcd's tokens and certificates
	 */
	public @Nullable KvAuthenticator authenticator() {
		return this.authenticator;
	}

	/**
	 * Returns the whole chain, for a call that has passed no global interceptor yet.
	 * @return the interceptors in their order
	 */
	public List<ServerInterceptor> interceptors() {
		return ResponseFailures.after(withExceptionHandling(this.links));
	}

	/**
	 * Returns the interceptors for a service to which Spring gRPC applies the global ones
	 * itself: one of the application, or one of etcd's on the application's server.
	 * @return the interceptors in their order. One of them handles exceptions, and may
	 * block, as the global ones may
	 */
	public List<ServerInterceptor> withoutGlobalOnes() {
		List<ServerInterceptor> interceptors = withExceptionHandling(linksWithoutGlobalOnes());
		interceptors.add(this.exceptions.get());
		interceptors.addAll(this.excludedRules.get());
		return interceptors;
	}

	private List<Link> linksWithoutGlobalOnes() {
		return this.links.stream()
			.filter((link) -> link.kind() != Kind.GLOBAL && !(this.springObserves && link.isObservation()))
			.toList();
	}

	/**
	 * Returns the interceptors for a call of etcd's services that has passed the
	 * {@link GlobalInterceptorsMarker}, and then Spring gRPC's other global interceptors.
	 */
	List<ServerInterceptor> afterGlobalOnes() {
		List<ServerInterceptor> interceptors = withoutGlobalOnes();
		if (this.logins != null) {
			interceptors.add(0, this.logins.after());
		}
		if (linksWithoutGlobalOnes().stream().map(Link::interceptor).noneMatch(KvServerInterceptor::mayBlock)) {
			// What remains can only block in exception handlers and security rules, which
			// Spring gRPC also runs on the threads of its server.
			interceptors.add(CallerThreadMarker.INSTANCE);
		}
		return ResponseFailures.after(interceptors);
	}

	/**
	 * Returns the interceptors for etcd's services on a server of another gRPC starter.
	 * @param global the global interceptors of that starter
	 * @return those, and then the rest of the chain
	 */
	public List<ServerInterceptor> precededBy(List<ServerInterceptor> global) {
		Stream<Link> first = global.stream().map((each) -> new Link(each.getClass().getName(), each, Kind.GLOBAL));
		Stream<Link> rest = this.links.stream().filter((link) -> !global.contains(link.interceptor()));
		return ResponseFailures.after(withExceptionHandling(Stream.concat(first, rest).toList()));
	}

	/** Whether Spring Security keeps anonymous callers from passing the chain. */
	public boolean isGuardedBySpringSecurity() {
		return !this.methodRules.isEmpty()
				&& this.links.stream().map(Link::interceptor).anyMatch(SecurityGuards::refusesAnonymousWrites);
	}

	/**
	 * Exceptions are handled right before the beans, so that the built-in interceptors
	 * see the status that the client gets, in any order.
	 */
	private List<ServerInterceptor> withExceptionHandling(List<Link> chosen) {
		if (!GrpcLibraries.SPRING_GRPC) {
			return chosen.stream().flatMap((link) -> withLoginLimit(link).stream()).toList();
		}
		List<ServerInterceptor> interceptors = new ArrayList<>();
		boolean handled = false;
		for (Link link : chosen) {
			if (link.kind() == Kind.BUILT_IN && !link.isGuard() && link.interceptor() instanceof KvBuiltInInterceptor) {
				handled = false;
			}
			else if (!handled && KvServerInterceptor.mayBlock(link.interceptor())) {
				interceptors.add(this.exceptions.get());
				handled = true;
			}
			interceptors.addAll(withLoginLimit(link));
		}
		if (!handled && !this.methodRules.isEmpty()) {
			interceptors.add(this.exceptions.get());
		}
		interceptors.addAll(this.methodRules);
		return interceptors;
	}

	/** Applies the login limit to each bean, since any of them may check passwords. */
	private List<ServerInterceptor> withLoginLimit(Link link) {
		if (this.logins != null && link.kind() != Kind.BUILT_IN) {
			return List.of(this.logins.before(), link.forServer(), this.logins.after());
		}
		if (this.logins != null && link.isRateLimit() && this.ownAuthenticator) {
			return List.of(this.logins.before(), this.logins.afterAuthenticator(), link.interceptor());
		}
		return List.of(link.forServer());
	}

	@Nullable KvLoginLimit logins() {
		return this.logins;
	}

	private enum Kind {

		BUILT_IN, GLOBAL, BEAN

	}

	private record Link(String name, ServerInterceptor interceptor, Kind kind) {

		/**
		 * Spring Security's own class reads no responses, so watches keep their shared
		 * encoding, and with it the revisions that are too large for one message in
		 * memory.
		 */
		ServerInterceptor forServer() {
			return (GrpcLibraries.SPRING_GRPC && this.interceptor.getClass() == AuthenticationProcessInterceptor.class)
					? (KvBuiltInInterceptor) this.interceptor::interceptCall : this.interceptor;
		}

		boolean isObservation() {
			return this.kind == Kind.BUILT_IN && this.name.equals(BuiltInInterceptors.OBSERVATION);
		}

		boolean isGuard() {
			return this.kind == Kind.BUILT_IN && this.name.equals(BuiltInInterceptors.GUARD);
		}

		boolean isRateLimit() {
			return this.kind == Kind.BUILT_IN && this.name.equals("rate-limit");
		}

		boolean restricts() {
			return (this.kind == Kind.BUILT_IN) ? !BuiltInInterceptors.FIRST.contains(this.name) && !isRateLimit()
					: InterceptorBeans.isSpringSecurity(this.interceptor);
		}

	}

}
