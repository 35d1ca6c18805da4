package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.UnknownPropertyCheck;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that checks the names and the values
 * of the starter's properties.
 */
@AutoConfiguration
@Import(KvBindHandler.Advisor.class)
public final class KvPropertiesAutoConfiguration {

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean
	static UnknownPropertyCheck kvUnknownPropertyCheck(Environment environment) {
		return new UnknownPropertyCheck(environment);
	}

}
