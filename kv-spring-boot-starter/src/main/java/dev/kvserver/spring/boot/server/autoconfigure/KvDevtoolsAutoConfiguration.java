package dev.kvserver.spring.boot.server.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.devtools.restart.Restarter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.internal.lifecycle.RestartServerFactory;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that keeps in-memory data when the
 * developer tools restart the application. External clients rely on the store's
 * revisions.
 */
@AutoConfiguration(before = KvServerAutoConfiguration.class)
@ConditionalOnClass(Restarter.class)
@ConditionalOnKvProperty(name = "kv.server.devtools.keep-store", matchIfMissing = true)
@Conditional(EmbeddedServerCondition.class)
public final class KvDevtoolsAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(KvServerFactory.class)
	RestartServerFactory kvRestartServerFactory() {
		return new RestartServerFactory();
	}

}
