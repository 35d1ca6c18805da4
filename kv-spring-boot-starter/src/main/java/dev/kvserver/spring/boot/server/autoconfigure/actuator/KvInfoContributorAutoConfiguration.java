package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvInfoContributor;

import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the {@link InfoContributor} of
 * the embedded server.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class)
@ConditionalOnClass({ InfoContributor.class, ConditionalOnEnabledInfoContributor.class })
@ConditionalOnBean(KvServer.class)
@ConditionalOnEnabledInfoContributor("kv")
public final class KvInfoContributorAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	KvInfoContributor kvInfoContributor(KvServer server) {
		return new KvInfoContributor(server);
	}

}
