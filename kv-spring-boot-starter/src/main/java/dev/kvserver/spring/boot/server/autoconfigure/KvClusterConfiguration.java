package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.embedded.MajorityWait;
import dev.kvserver.spring.boot.server.internal.lifecycle.ClusterLeaderPublisher;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Lets the application wait for a majority of its cluster, and publishes leader changes.
 */
@Configuration(proxyBeanMethods = false)
class KvClusterConfiguration {

	/** Not lazy, since the bean must notice when the application has started. */
	@Bean(destroyMethod = "close")
	@Lazy(false)
	@ConditionalOnMissingBean
	MajorityWait kvMajorityWait(KvServer server, KvClusterProperties cluster, ConfigurableApplicationContext context) {
		MajorityWait wait = new MajorityWait(server, cluster.getStartTimeout());
		wait.endWithStartOf(context);
		return wait;
	}

	@Bean
	@ConditionalOnMissingBean
	ClusterLeaderPublisher kvClusterLeaderPublisher(KvServer server, ApplicationContext context) {
		return new ClusterLeaderPublisher(server, context);
	}

}
