package dev.kvserver.spring.boot.internal.job;

import java.lang.reflect.Method;

import dev.kvserver.spring.boot.internal.leader.KvLeaderOnlyBeanPostProcessor;
import dev.kvserver.spring.boot.internal.leader.ScheduledCall;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

import static java.util.Objects.requireNonNull;

/**
 * Spring's processor of {@code @Scheduled}, which also notes the bean and the method of
 * each job. The tasks that Spring passes to a scheduler tell neither.
 */
public final class JobProcessor extends ScheduledAnnotationBeanPostProcessor {

	private static final ScopedValue<String> BEAN_NAME = ScopedValue.newInstance();

	private final JobRegistrar registrar;

	private @Nullable ConfigurableListableBeanFactory beans;

	public JobProcessor() {
		this(new JobRegistrar());
	}

	private JobProcessor(JobRegistrar registrar) {
		super(registrar);
		this.registrar = registrar;
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		super.setBeanFactory(beanFactory);
		this.beans = (ConfigurableListableBeanFactory) beanFactory;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof Advised proxy) {
			ScheduledCall.prepare(proxy);
		}
		return ScopedValue.where(BEAN_NAME, beanName).call(() -> super.postProcessAfterInitialization(bean, beanName));
	}

	@Override
	protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
		ConfigurableListableBeanFactory factory = requireNonNull(this.beans);
		JobMethod job = findJob(factory, BEAN_NAME.get(), method);
		this.registrar.register(() -> (job != null) ? factory.getBean(JobRegistry.class).declare(job) : null,
				() -> super.processScheduled(scheduled, method, bean));
	}

	/** The objects of a prototype have one name, so they cannot have a record each. */
	private static @Nullable JobMethod findJob(ConfigurableListableBeanFactory beans, String beanName, Method method) {
		KvLeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, KvLeaderOnly.class);
		if (annotation == null || !beans.containsBeanDefinition(beanName)
				|| beans.getMergedBeanDefinition(beanName).isPrototype()) {
			return null;
		}
		KvLeaderOnlyBeanPostProcessor methods = beans.getBean(KvLeaderOnlyBeanPostProcessor.class);
		return new JobMethod(methods.reserveName(method, beanName), methods.role(method), annotation.repeatable(),
				ScopedProxyUtils.isScopedTarget(beanName));
	}

}
