package dev.kvserver.spring.boot.internal.support;

import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Creates proxies for beans whose methods have an annotation, and fails the creation of a
 * bean if the annotation would have no effect. The advice is added in front of the advice
 * that a bean already has.
 */
public abstract class MethodAdvisingPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

	private static final long serialVersionUID = 1L;

	private final Class<? extends Annotation> annotation;

	private final String problem;

	private final transient Map<Class<?>, Set<Method>> methods = new ConcurrentReferenceHashMap<>();

	private final transient Map<Class<?>, SelfCalls> selfCalls = new ConcurrentReferenceHashMap<>();

	protected final transient ConfigurableListableBeanFactory beans;

	/**
	 * Creates the post-processor.
	 * @param problem says of an unsupported method what is wrong, such as "cannot be
	 * locked"
	 */
	protected MethodAdvisingPostProcessor(ConfigurableListableBeanFactory beans, Class<? extends Annotation> annotation,
			String problem, int order) {
		this.beans = beans;
		this.annotation = annotation;
		this.problem = problem;
		setProxyTargetClass(true);
		setBeforeExistingAdvisors(true);
		setOrder(order);
	}

	/** Creates the advice. Called once, and must not create beans. */
	protected abstract MethodInterceptor interceptor();

	/**
	 * Called for each annotated method of a new bean.
	 * @throws IllegalArgumentException with the reason if the method is not supported
	 */
	protected abstract void prepare(Method method, String beanName);

	/**
	 * Like {@link #prepare}, for a check that depends on the advice that the bean has.
	 * @throws IllegalArgumentException with the reason if the method is not supported
	 */
	protected void check(Object bean, Method method) {
	}

	/**
	 * Whether the annotation of a method may give another annotated method what it needs,
	 * so that a call between them does not need the proxy.
	 */
	protected abstract boolean mayProtect(Method caller, Method called);

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		super.setBeanFactory(beanFactory);
		this.advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, this.annotation, true),
				interceptor());
	}

	/**
	 * Runs before the bean's own initialization, which could already make such a call.
	 */
	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		forEachMethod(bean, beanName, (method) -> {
			Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
			requireOverridable(method, type);
			if (isCallback(method, type, beanName)) {
				throw new IllegalArgumentException("Spring calls it without the proxy when it initializes or destroys "
						+ "the bean. Let another bean call it, or make it an @EventListener");
			}
			refuseSelfCall(method, type, beanName);
		});
		return bean;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		forEachMethod(bean, beanName, (method) -> {
			// The products of factory beans only arrive here.
			Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
			requireOverridable(method, type);
			refuseSelfCall(method, type, beanName);
			check(bean, method);
			prepare(method, beanName);
		});
		return super.postProcessAfterInitialization(bean, beanName);
	}

	private void forEachMethod(Object bean, String beanName, Consumer<Method> step) {
		if (bean instanceof AopInfrastructureBean) {
			return;
		}
		for (Method method : methodsOf(AopUtils.getTargetClass(bean))) {
			try {
				step.accept(method);
			}
			catch (IllegalArgumentException ex) {
				throw new IllegalStateException(
						"@%s method '%s' of bean '%s' %s: %s".formatted(this.annotation.getSimpleName(),
								method.toGenericString(), beanName, this.problem, ex.getMessage()),
						ex.getCause());
			}
		}
	}

	private Set<Method> methodsOf(Class<?> type) {
		return this.methods.computeIfAbsent(type, (any) -> AnnotatedMethods.find(type, this.annotation).keySet());
	}

	private boolean isCallback(Method method, Class<?> type, String beanName) {
		if (method.getParameterCount() > 0) {
			return false;
		}
		BeanDefinition definition = this.beans.containsBeanDefinition(beanName)
				? this.beans.getMergedBeanDefinition(beanName) : new RootBeanDefinition();
		String name = method.getName();
		return SelfCalls.isLifecycleMethod(method) || name.equals(definition.getInitMethodName())
				|| name.equals(definition.getDestroyMethodName())
				|| (name.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
				|| (name.equals("destroy") && DisposableBean.class.isAssignableFrom(type));
	}

	private void refuseSelfCall(Method method, Class<?> type, String beanName) {
		Set<Method> annotated = methodsOf(type).stream()
			.map(BridgeMethodResolver::findBridgedMethod)
			.collect(Collectors.toSet());
		SelfCalls calls = this.selfCalls.computeIfAbsent(type, SelfCalls::new);
		for (Executable caller : calls.callers(BridgeMethodResolver.findBridgedMethod(method), annotated)) {
			if (!(caller instanceof Method outer && annotated.contains(outer) && mayProtect(outer, method))) {
				throw new IllegalArgumentException("'" + caller.toGenericString() + "' calls it on the same object, "
						+ "which bypasses the proxy. " + remedyForSelfCall(method, beanName));
			}
		}
	}

	/** Says how to call an annotated method that its own object calls. */
	protected String remedyForSelfCall(Method called, String beanName) {
		return "Move one of them to another bean, or inject the bean into itself with @Lazy and call that reference";
	}

	@Override
	protected boolean isEligible(Class<?> type) {
		return AnnotatedMethods.existIn(type, this.annotation.getName()) && super.isEligible(type);
	}

	private static void requireOverridable(Method method, Class<?> type) {
		int modifiers = method.getModifiers();
		if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
			throw new IllegalArgumentException(
					"it is called through a proxy, so it must not be private, static or final");
		}
		if (!Modifier.isPublic(modifiers) && !Modifier.isProtected(modifiers)
				&& !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
			throw new IllegalArgumentException(
					"it is called through a proxy in another package, so it must be public or protected");
		}
	}

	/** Resolves the placeholders in an attribute of the annotation. */
	protected final String resolve(String value) {
		return Objects.requireNonNullElse(this.beans.resolveEmbeddedValue(value), "");
	}

	/** Returns the method of the bean's class that a call will reach. */
	public static Method targetMethod(MethodInvocation invocation) {
		Object target = invocation.getThis();
		// The methods of a JDK proxy, such as a repository, have no parameter names.
		return (target == null || Proxy.isProxyClass(target.getClass())) ? invocation.getMethod()
				: AopUtils.getMostSpecificMethod(invocation.getMethod(), target.getClass());
	}

}
