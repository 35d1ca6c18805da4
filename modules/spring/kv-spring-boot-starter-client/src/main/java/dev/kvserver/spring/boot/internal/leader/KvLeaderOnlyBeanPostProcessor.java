package dev.kvserver.spring.boot.internal.leader;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.spring.boot.internal.support.AnnotatedMethods;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Creates proxies for beans with methods that are annotated with {@link KvLeaderOnly}.
 */
public final class KvLeaderOnlyBeanPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
		implements SmartInitializingSingleton, DisposableBean {

	private static final long serialVersionUID = 1L;

	private final String defaultRole;

	/** The role of each annotated bean method. */
	private final transient Map<Method, String> roles = new ConcurrentHashMap<>();

	private transient @Nullable ConfigurableBeanFactory factory;

	private transient @Nullable ObjectProvider<LeadershipLifecycle> leadership;

	private transient volatile @Nullable LeadershipLifecycle found;

	private transient Runnable onDestroy = () -> {
	};

	/**
	 * Creates the post-processor.
	 * @param defaultRole the role to use if an annotation names none, not empty
	 */
	public KvLeaderOnlyBeanPostProcessor(String defaultRole) {
		this.defaultRole = defaultRole;
		setProxyTargetClass(true);
		// Run before other advisors, so that a skipped call does not start a transaction,
		// for example. The @Async advisor still runs first, so that the leadership is
		// checked on the thread that runs the method.
		setBeforeExistingAdvisors(true);
		setOrder(HIGHEST_PRECEDENCE + 1);
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		super.setBeanFactory(beanFactory);
		this.factory = (beanFactory instanceof ConfigurableBeanFactory configurable) ? configurable : null;
		ObjectProvider<LeadershipLifecycle> known = beanFactory.getBeanProvider(LeadershipLifecycle.class);
		this.leadership = known;
		this.advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, KvLeaderOnly.class, true),
				new LeaderOnlyInterceptor((method) -> leadership(known).role(role(method))));
	}

	/** Caches the bean, since a job can still be called while its context closes. */
	private LeadershipLifecycle leadership(ObjectProvider<LeadershipLifecycle> provider) {
		LeadershipLifecycle known = this.found;
		if (known == null) {
			known = provider.getObject();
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
		if (this.leadership != null && !this.roles.isEmpty()) {
			this.leadership.ifAvailable((known) -> {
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
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!(bean instanceof AopInfrastructureBean)) {
			for (Method method : annotatedMethods(AopUtils.getTargetClass(bean))) {
				check(method, beanName);
				role(method);
			}
		}
		return super.postProcessAfterInitialization(bean, beanName);
	}

	@Override
	protected boolean isEligible(Class<?> type) {
		return AnnotatedMethods.existIn(type, KvLeaderOnly.class.getName()) && super.isEligible(type);
	}

	/** Returns the methods of a type that only run on the leader. */
	public static Set<Method> annotatedMethods(Class<?> type) {
		return AnnotatedMethods.find(type, KvLeaderOnly.class).keySet();
	}

	private static void check(Method method, String beanName) {
		int modifiers = method.getModifiers();
		boolean hidden = Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers);
		boolean primitive = method.getReturnType().isPrimitive() && method.getReturnType() != void.class;
		if (hidden || primitive) {
			throw new IllegalStateException("@KvLeaderOnly method '" + method.toGenericString() + "' of bean '"
					+ beanName + "' would run in every instance: it must not "
					+ (primitive ? "return a primitive value" : "be private, static or final"));
		}
	}

	private String role(Method method) {
		return this.roles.computeIfAbsent(method, (any) -> {
			KvLeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, KvLeaderOnly.class);
			String value = (annotation != null) ? annotation.value() : "";
			String resolved = (this.factory != null) ? this.factory.resolveEmbeddedValue(value) : value;
			return (resolved != null && !resolved.isEmpty()) ? resolved : this.defaultRole;
		});
	}

	/**
	 * Returns the roles of the annotated methods that were found so far.
	 * @return the roles, a copy
	 */
	Set<String> roles() {
		return Set.copyOf(this.roles.values());
	}

}
