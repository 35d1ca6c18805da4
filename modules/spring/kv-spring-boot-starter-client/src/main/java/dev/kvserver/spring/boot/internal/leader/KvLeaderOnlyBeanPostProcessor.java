package dev.kvserver.spring.boot.internal.leader;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.Text;
import dev.kvserver.spring.boot.internal.support.AnnotatedMethods;
import dev.kvserver.spring.boot.internal.support.MethodAdvisingPostProcessor;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/**
 * Creates proxies for beans with methods that are annotated with {@link KvLeaderOnly}.
 */
public final class KvLeaderOnlyBeanPostProcessor extends MethodAdvisingPostProcessor
		implements SmartInitializingSingleton, DisposableBean {

	private static final long serialVersionUID = 1L;

	private final String defaultRole;

	/** The role of each annotated bean method. */
	private final transient Map<Method, String> roles = new ConcurrentHashMap<>();

	/** The method that has each name of a job or a listener. */
	private final transient Map<Name, BeanMethod> names = new ConcurrentHashMap<>();

	private transient volatile @Nullable LeadershipLifecycle found;

	private transient Runnable onDestroy = () -> {
	};

	/**
	 * Creates the post-processor.
	 * @param beans the bean factory that it belongs to
	 * @param defaultRole the role to use if an annotation names none, not empty
	 */
	public KvLeaderOnlyBeanPostProcessor(ConfigurableListableBeanFactory beans, String defaultRole) {
		// Run before other advisors, so that a skipped call neither takes a lock nor
		// starts a transaction. The @Async advisor still runs first, so that the
		// leadership is checked on the thread that runs the method.
		super(beans, KvLeaderOnly.class, "would run in every instance", HIGHEST_PRECEDENCE + 2);
		this.defaultRole = defaultRole;
	}

	@Override
	protected MethodInterceptor interceptor() {
		return new LeaderOnlyInterceptor((method) -> leadership().role(role(method)));
	}

	/** Caches the bean, since a job can still be called while its context closes. */
	private LeadershipLifecycle leadership() {
		LeadershipLifecycle known = this.found;
		if (known == null) {
			known = this.beans.getBean(LeadershipLifecycle.class);
			this.found = known;
		}
		return known;
	}

	/**
	 * Makes this instance a candidate for the roles of a child context, whose parent is
	 * already running. If the {@link LeadershipLifecycle} is not running yet, it adds the
	 * roles when it starts.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		if (!this.roles.isEmpty()) {
			this.beans.getBeanProvider(LeadershipLifecycle.class).ifAvailable((known) -> {
				if (known.isRunning()) {
					Set<String> used = roles();
					known.use(used);
					this.onDestroy = () -> known.leave(used);
				}
			});
		}
	}

	/**
	 * Gives up the roles of a closed child context, so that another instance can run its
	 * methods.
	 */
	@Override
	public void destroy() {
		this.onDestroy.run();
	}

	@Override
	protected void prepare(Method method, String beanName) {
		Assert.isTrue(!method.getReturnType().isPrimitive() || method.getReturnType() == void.class,
				"it must not return a primitive value");
		role(method);
	}

	@Override
	protected boolean mayProtect(Method caller, Method called) {
		return role(caller).equals(role(called));
	}

	/** A direct call of a job would do nothing in most instances. */
	@Override
	protected String remedyForSelfCall(Method called, String beanName) {
		if (AnnotatedElementUtils.findMergedRepeatableAnnotations(called, Scheduled.class).isEmpty()) {
			return super.remedyForSelfCall(called, beanName);
		}
		return "To start this job from any instance, inject KvJobs and call KvJobs.run(\"%s\")"
			.formatted(name(called, beanName));
	}

	/** Returns the methods of a type that only run on the leader. */
	public static Set<Method> annotatedMethods(Class<?> type) {
		return AnnotatedMethods.find(type, KvLeaderOnly.class).keySet();
	}

	/** Returns the role of an annotated method. */
	public String role(Method method) {
		return this.roles.computeIfAbsent(method, (any) -> {
			KvLeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, KvLeaderOnly.class);
			String role = (annotation != null) ? resolve(annotation.value()) : "";
			return role.isEmpty() ? this.defaultRole : role;
		});
	}

	/**
	 * Reserves the name under which the store keeps the state of a job or a listener. May
	 * be called again for the same method of the same bean.
	 * @param method an annotated method
	 * @param beanName the name of its bean, which may be the target of a scoped proxy
	 * @return the declared name, or else the names of the bean and the method
	 * @throws IllegalStateException if another method of the role has that name
	 */
	public String reserveName(Method method, String beanName) {
		Name name = new Name(role(method), name(method, beanName));
		BeanMethod owner = new BeanMethod(originalName(beanName), method.getName(),
				List.of(method.getParameterTypes()));
		// Such a name would share the key of the scoped bean's job.
		Assert.state(!ScopedProxyUtils.isScopedTarget(name.text()), () -> "The name " + Text.quote(name.text()) + " of "
				+ owner + " must not begin with 'scopedTarget.'. Remove that prefix from @KvLeaderOnly(name)");
		BeanMethod other = this.names.putIfAbsent(name, owner);
		Assert.state(other == null || other.equals(owner), () -> """
				The methods %s and %s both have the name %s in the role %s, so they would share their state in the \
				store. Give each of them a name of its own with @KvLeaderOnly(name = "...")""".formatted(other, owner,
				Text.quote(name.text()), Text.quote(name.role())));
		return name.text();
	}

	private String name(Method method, String beanName) {
		KvLeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, KvLeaderOnly.class);
		String declared = (annotation != null) ? resolve(annotation.name()) : "";
		return declared.isEmpty() ? originalName(beanName) + "." + method.getName() : declared;
	}

	private static String originalName(String beanName) {
		return ScopedProxyUtils.isScopedTarget(beanName) ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName;
	}

	/**
	 * Returns the roles of the annotated methods that were found so far.
	 * @return the roles, a copy
	 */
	Set<String> roles() {
		return Set.copyOf(this.roles.values());
	}

	private record Name(String role, String text) {
	}

	/** Has no class, since a refreshed bean can be of another one. */
	private record BeanMethod(String bean, String method, List<Class<?>> parameters) {

		@Override
		public String toString() {
			return this.parameters.stream()
				.map(Class::getSimpleName)
				.collect(Collectors.joining(", ", this.bean + "." + this.method + "(", ")"));
		}

	}

}
