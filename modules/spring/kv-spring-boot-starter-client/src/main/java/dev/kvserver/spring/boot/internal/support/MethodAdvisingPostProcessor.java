package dev.kvserver.spring.boot.internal.support;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Objects;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Creates proxies for beans whose methods have an annotation, and fails the creation of a
 * bean if the annotation would have no effect. The advice is added in front of the advice
 * that a bean already has.
 */
public abstract class MethodAdvisingPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

	private static final long serialVersionUID = 1L;

	private final Class<? extends Annotation> annotation;

	private final String problem;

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

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		super.setBeanFactory(beanFactory);
		this.advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, this.annotation, true),
				interceptor());
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!(bean instanceof AopInfrastructureBean)) {
			Class<?> type = AopUtils.getTargetClass(bean);
			for (Method method : AnnotatedMethods.find(type, this.annotation).keySet()) {
				try {
					requireOverridable(method, type);
					prepare(method, beanName);
				}
				catch (IllegalArgumentException ex) {
					throw new IllegalStateException(
							"@%s method '%s' of bean '%s' %s: %s".formatted(this.annotation.getSimpleName(),
									method.toGenericString(), beanName, this.problem, ex.getMessage()),
							ex.getCause());
				}
			}
		}
		return super.postProcessAfterInitialization(bean, beanName);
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
