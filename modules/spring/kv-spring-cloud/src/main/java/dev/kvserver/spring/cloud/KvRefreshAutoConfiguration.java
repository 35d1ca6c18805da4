package dev.kvserver.spring.cloud;

import dev.kvserver.spring.config.internal.KvConfigRefresher;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that refreshes the application when
 * configuration that was imported with {@code spring.config.import=kv:} changes. Does not
 * apply if the application uses Spring Cloud's bootstrap context, which does not reload
 * imported configuration.
 */
@AutoConfiguration(after = RefreshAutoConfiguration.class)
@ConditionalOnClass({ ConfigDataContextRefresher.class, KvConfigRefresher.class })
@ConditionalOnBean(ConfigDataContextRefresher.class)
public final class KvRefreshAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(KvConfigRefresher.class)
	CloudConfigRefresher kvCloudConfigRefresher(ApplicationEventPublisher publisher,
			ConfigurableListableBeanFactory beans) {
		return new CloudConfigRefresher(publisher, beans);
	}

}
