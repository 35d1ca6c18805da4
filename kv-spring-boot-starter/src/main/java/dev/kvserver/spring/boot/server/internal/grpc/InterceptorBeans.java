package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.internal.sharing.DeclaredBeans;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
import org.springframework.util.Assert;

import static java.util.Objects.requireNonNull;

/**
 * The beans that make up the {@link InterceptorChain}. They are looked up in the same way
 * as in Spring gRPC, so every {@link ServerInterceptor} bean is created.
 */
public final class InterceptorBeans implements SmartInitializingSingleton {

	/** The bean name of the interceptor for a resource server with JSON Web Tokens. */
	public static final String JWT = "jwtAuthenticationProcessInterceptor";

	/** The bean name of the interceptor for a resource server with opaque tokens. */
	public static final String OPAQUE_TOKEN = "opaqueTokenAuthenticationProcessInterceptor";

	private final ApplicationContext context;

	private final InterceptorProperties properties;

	private final List<KvGuard> guards;

	/** All interceptor beans by name, sorted by {@code @Order}. */
	private final Map<String, ServerInterceptor> all = new LinkedHashMap<>();

	private final List<ServerInterceptor> global;

	private final List<ServerInterceptor> own;

	private final @Nullable KvAuthenticator ownAuthenticator;

	private final @Nullable KvAuthenticator authenticator;

	public InterceptorBeans(ApplicationContext context, KvServerProperties properties, List<KvGuard> guards) {
		this.context = context;
		this.properties = properties.getInterceptors();
		this.guards = guards;
		if (GrpcLibraries.SPRING_GRPC) {
			// Spring only knows the actual types of these beans once it has created them.
			context.getBeansWithAnnotation(GlobalServerInterceptor.class);
		}
		List<ServerInterceptor> ordered = context.getBeanProvider(ServerInterceptor.class).orderedStream().toList();
		BeanFactoryUtils.beansOfTypeIncludingAncestors(context, ServerInterceptor.class)
			.entrySet()
			.stream()
			.sorted(Map.Entry.comparingByValue(Comparator.comparingInt(ordered::indexOf)))
			.forEach((bean) -> this.all.put(bean.getKey(), bean.getValue()));
		List<String> annotated = GrpcLibraries.SPRING_GRPC
				? List.of(context.getBeanNamesForAnnotation(GlobalServerInterceptor.class)) : List.of();
		this.global = this.all.keySet().stream().filter(annotated::contains).map(this.all::get).toList();
		this.own = selectable().filter(this::isChosenByApplication).map(this.all::get).toList();
		this.ownAuthenticator = context.getBeanProvider(KvAuthenticator.class).getIfAvailable();
		this.authenticator = BuiltInInterceptors.authenticator(properties.getAuth(), this.ownAuthenticator, context);
		NameListValidator.checkBeans(context, InterceptorProperties.PREFIX + "include", this.properties.getInclude(),
				"interceptor bean", selectable().toList());
		NameListValidator.checkBeans(context, InterceptorProperties.PREFIX + "exclude", this.properties.getExclude(),
				"interceptor", Stream.concat(BuiltInInterceptors.NAMES.stream(), selectable()).toList());
	}

	/** Returns the built-in interceptors with the given names, if they are enabled. */
	Map<String, ServerInterceptor> builtIn(String... names) {
		Map<String, ServerInterceptor> enabled = new LinkedHashMap<>();
		for (String name : names) {
			ServerInterceptor interceptor = name.equals("guard") ? BuiltInInterceptors.guard(this.guards, this.context)
					: this.all.get(BuiltInInterceptors.BEANS.get(name));
			if (interceptor != null && !this.properties.getExclude().contains(name)) {
				enabled.put(name, interceptor);
			}
		}
		return enabled;
	}

	/** Returns the application's interceptors that apply to etcd's services. */
	Map<String, ServerInterceptor> ofApplication() {
		Map<String, ServerInterceptor> chosen = new LinkedHashMap<>(this.all);
		chosen.keySet().retainAll(selectable().filter(this::isIncluded).toList());
		this.properties.getExclude().forEach(chosen::remove);
		// A scoped bean is found twice. Only its target has the bean method's order.
		chosen.keySet().removeIf((name) -> chosen.containsKey(ScopedProxyUtils.getTargetBeanName(name)));
		return chosen;
	}

	private boolean isIncluded(String name) {
		ServerInterceptor bean = this.all.get(name);
		return bean instanceof KvServerInterceptor || this.global.contains(bean)
				|| this.properties.getInclude().contains(name) || name.equals(JWT) || name.equals(OPAQUE_TOKEN);
	}

	/**
	 * Whether the application, and not the default of a library, has put an interceptor
	 * in front of the store. Spring Boot's interceptor for a resource server admits any
	 * valid token, and others only collect metrics.
	 */
	private boolean isChosenByApplication(String name) {
		ServerInterceptor bean = requireNonNull(this.all.get(name));
		return bean instanceof KvServerInterceptor || this.properties.getInclude().contains(name)
				|| (GrpcLibraries.isSpringSecurity(bean) && !name.equals(JWT) && !name.equals(OPAQUE_TOKEN))
				|| !new DeclaredBeans(factory()).isFromLibrary(name);
	}

	boolean isOwn(ServerInterceptor bean) {
		return this.own.contains(bean);
	}

	UncheckedStreams uncheckedStreams() {
		return new UncheckedStreams(this.context);
	}

	boolean hasGrpcSecurity() {
		return GrpcLibraries.hasGrpcSecurity(this.context);
	}

	/**
	 * Returns the names of the beans that can be included or excluded. Omits the beans
	 * that have a fixed position in the chain.
	 */
	private Stream<String> selectable() {
		return this.all.entrySet()
			.stream()
			.filter((bean) -> !BuiltInInterceptors.BEANS.containsValue(bean.getKey())
					&& !GrpcLibraries.isSpringsObservation(bean.getValue())
					&& !GrpcLibraries.isSpringsExceptionHandling(bean.getValue()))
			.map(Map.Entry::getKey);
	}

	/**
	 * Returns the global interceptors. Spring gRPC applies them even if the properties
	 * exclude them.
	 */
	List<ServerInterceptor> global() {
		return this.global;
	}

	/**
	 * Whether the whole chain does the work of a global interceptor anyway, or that
	 * interceptor ignores etcd's calls.
	 */
	boolean addsNothingToChain(ServerInterceptor bean) {
		if (GrpcLibraries.isSpringsObservation(bean)) {
			return springLeavesEtcdUnobserved();
		}
		return bean.getClass() == GrpcExceptionHandlerInterceptor.class || isLoginLimit(bean);
	}

	/**
	 * Whether Spring's observation ignores etcd's calls, as it does unless the
	 * application has replaced the predicate.
	 */
	boolean springLeavesEtcdUnobserved() {
		return new DeclaredBeans(factory()).isFromLibrary(BuiltInInterceptors.OBSERVATION_PREDICATE_BEAN);
	}

	boolean isLoginLimit(ServerInterceptor bean) {
		return bean.equals(this.all.get(BuiltInInterceptors.LOGIN_LIMIT_BEAN));
	}

	boolean springObserves() {
		return this.global.stream().anyMatch(GrpcLibraries::isSpringsObservation);
	}

	ServerInterceptor exceptionHandling() {
		return new ExceptionHandling(this.context, this.all.values());
	}

	@Nullable KvAuthenticator authenticator() {
		return this.authenticator;
	}

	/** Whether the application has an authenticator, which may check credentials. */
	boolean hasOwnAuthenticator() {
		return this.ownAuthenticator != null;
	}

	/**
	 * Fails if a guard, an interceptor or an authenticator was missed. Until a bean is
	 * created, Spring only knows its declared type. A lazy bean or a prototype is
	 * therefore checked when it is created. A lazy singleton that is declared as
	 * {@code Object} is created at once, but a prototype is not, since it can need
	 * arguments.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		requireFound(KvGuard.class, "a guard", this.guards::contains);
		requireFound(KvServerInterceptor.class, "an interceptor", this.all::containsValue);
		requireFound(KvAuthenticator.class, "an authenticator", (bean) -> hasOwnAuthenticator());
		ConfigurableListableBeanFactory factory = factory();
		for (String name : factory.getBeanNamesForType(Object.class, false, false)) {
			if (factory.getType(name, false) == Object.class && !factory.isFactoryBean(name)) {
				factory.getBean(name);
			}
		}
	}

	private <T> void requireFound(Class<T> type, String role, Predicate<T> found) {
		BiConsumer<String, Boolean> require = (name, applied) -> Assert.state(applied,
				() -> "The bean '" + name + "' would not protect the KV server, since Spring does not inject it as "
						+ role + ". Declare " + type.getName()
						+ ", or a subtype of it, as the return type of its bean method, "
						+ "and let it be a default candidate for injection");
		ConfigurableListableBeanFactory factory = factory();
		factory.getBeansOfType(type, false, false).forEach((name, bean) -> require.accept(name, found.test(bean)));
		List<String> declared = List.of(factory.getBeanNamesForType(type, true, false));
		factory.addBeanPostProcessor(new BeanPostProcessor() {

			@Override
			public Object postProcessBeforeInitialization(Object bean, String name) {
				if (type.isInstance(bean) && factory.containsBeanDefinition(name)) {
					require.accept(name, declared.contains(name));
				}
				return bean;
			}

		});
	}

	private ConfigurableListableBeanFactory factory() {
		return (ConfigurableListableBeanFactory) this.context.getAutowireCapableBeanFactory();
	}

}
