package dev.kvserver.spring.boot.internal.sharing;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

import static java.util.Objects.requireNonNull;

/** Evaluates {@link ConditionalOnMissingOrWrappingBean}. */
class MissingOrWrappingCondition extends SpringBootCondition implements ConfigurationCondition {

	@Override
	public ConfigurationPhase getConfigurationPhase() {
		return ConfigurationPhase.REGISTER_BEAN;
	}

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		Class<?> type = metadata.getAnnotations().get(ConditionalOnMissingOrWrappingBean.class).getClass("value");
		ConfigurableListableBeanFactory beans = requireNonNull(context.getBeanFactory());
		boolean inherited = beans.getParentBeanFactory() instanceof ListableBeanFactory parent
				&& BeanFactoryUtils.beanNamesForTypeIncludingAncestors(parent, type, true, false).length > 0;
		return (!inherited && new DeclaredBeans(beans).hasOnlyWrappers(type))
				? ConditionOutcome.match("no other bean provides a " + type.getName())
				: ConditionOutcome.noMatch("another bean provides a " + type.getName());
	}

}
