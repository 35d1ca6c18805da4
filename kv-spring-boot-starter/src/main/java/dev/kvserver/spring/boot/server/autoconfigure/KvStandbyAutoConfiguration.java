package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.support.UserSecret;
import dev.kvserver.spring.boot.server.internal.automode.StandbyServer;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@code kv.server.mode=auto}: an
 * application that uses the server of another instance starts its own when that one
 * stops.
 */
@AutoConfiguration
@ConditionalOnProperty(StandbyServer.URL_PROPERTY)
public final class KvStandbyAutoConfiguration {

	@Bean(destroyMethod = "close")
	@Lazy(false)
	@ConditionalOnMissingBean
	StandbyServer kvStandby(ConfigurableApplicationContext context,
			@Value("${" + StandbyServer.URL_PROPERTY + "}") String url) {
		// Clients of this application may use the server of the standby, so it is closed
		// after them.
		ConfigurableListableBeanFactory beans = context.getBeanFactory();
		for (String details : beans.getBeanNamesForType(KvConnectionDetails.class, true, false)) {
			beans.registerDependentBean("kvStandby", details);
		}
		return new StandbyServer(context, url, KvServerAutoConfiguration.class,
				KvServerTransportAutoConfiguration.class);
	}

	/** The instance with the server has the same secret. */
	@Bean
	@ConditionalOnMissingBean
	UserSecret kvDefaultSecret() {
		return new UserSecret() {
		};
	}

}
