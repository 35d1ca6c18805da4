package dev.kvserver.spring.boot.internal.job;

import java.lang.reflect.Method;

import dev.kvserver.spring.boot.internal.leader.KvLeaderOnlyBeanPostProcessor;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

/**
 * Puts a {@link JobProcessor} in the place of the processor that Spring defines. It does
 * so even if no job is in sight, since a bean method that returns an interface hides its
 * jobs until the processor exists. A processor of the application is left alone, unless a
 * job turns up.
 */
public final class JobProcessorInstaller implements BeanFactoryPostProcessor {

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
		for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
			if (beans.containsBeanDefinition(name) && isSprings(beans.getBeanDefinition(name))) {
				if (beans.containsSingleton(name)) {
					// A test has turned scheduling off with a mock.
					continue;
				}
				RootBeanDefinition replacement = new RootBeanDefinition(JobProcessor.class);
				replacement.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
				replacement.getPropertyValues().addPropertyValues(beans.getBeanDefinition(name).getPropertyValues());
				BeanDefinitionRegistry definitions = (BeanDefinitionRegistry) beans;
				definitions.removeBeanDefinition(name);
				definitions.registerBeanDefinition(name, replacement);
			}
			else if (beans.getType(name, false) != JobProcessor.class) {
				beans.addBeanPostProcessor(new Refusal(name));
			}
		}
	}

	/** Whether a definition is that of {@code @EnableScheduling}, or its XML form. */
	private static boolean isSprings(BeanDefinition definition) {
		return SchedulingConfiguration.class.getName().equals(definition.getFactoryBeanName())
				|| (definition.getRole() == BeanDefinition.ROLE_INFRASTRUCTURE
						&& ScheduledAnnotationBeanPostProcessor.class.getName().equals(definition.getBeanClassName()));
	}

	/** Fails the creation of a bean that has a job. */
	private static final class Refusal implements BeanPostProcessor {

		private final String processor;

		Refusal(String processor) {
			this.processor = processor;
		}

		@Override
		public Object postProcessBeforeInitialization(Object bean, String beanName) {
			for (Method method : KvLeaderOnlyBeanPostProcessor.annotatedMethods(bean.getClass())) {
				if (!AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).isEmpty()) {
					throw new IllegalStateException("""
							The job '%s.%s' cannot be scheduled by the bean '%s', which is the application's own \
							ScheduledAnnotationBeanPostProcessor. Remove that bean, use @EnableScheduling, and \
							customize the scheduling with a SchedulingConfigurer""".formatted(beanName,
							method.getName(), this.processor));
				}
			}
			return bean;
		}

	}

}
