package dev.kvserver.spring.boot.server.internal.diagnostics;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvLivenessReporter;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The checks and reports of the embedded server. */
@Configuration(proxyBeanMethods = false)
public final class KvDiagnosticsConfiguration {

	private static final Log logger = LogFactory.getLog(KvDiagnosticsConfiguration.class);

	@Bean
	@ConditionalOnMissingBean
	ProtectionCheck kvProtectionCheck(KvServer server, KvServerProperties properties) {
		return new ProtectionCheck(server.options().port(), properties.isAllowLessProtectedPorts());
	}

	@Bean
	@ConditionalOnMissingBean
	ServedAddresses kvServedAddresses(KvServer server, KvServerProperties properties, KvClusterProperties cluster) {
		return new ServedAddresses(server, properties, cluster);
	}

	@Bean
	@ConditionalOnMissingBean
	StartupReport kvStartupReport(KvServer server, ServedAddresses addresses, ApplicationContext context) {
		return new StartupReport(server.options(), addresses, context);
	}

	@Bean
	@ConditionalOnMissingBean
	KvLivenessReporter kvLivenessReporter(KvServer server, ApplicationContext context) {
		return new KvLivenessReporter(server, context);
	}

	@Bean(UnusedSettings.BEAN_NAME)
	@ConditionalOnMissingBean(name = UnusedSettings.BEAN_NAME)
	SmartInitializingSingleton kvUnusedSettingsWarning(KvServerProperties properties, ApplicationContext context) {
		return () -> new UnusedSettings(context).log(properties);
	}

	/**
	 * Warns if the application has wrapped or replaced the {@link KvStore} bean. Runs
	 * when all beans exist, since any post-processor can wrap the store.
	 */
	@Bean
	@ConditionalOnMissingBean(name = "kvStoreWrapperCheck")
	SmartInitializingSingleton kvStoreWrapperCheck(KvServer server, ApplicationContext context) {
		return () -> context.getBeansOfType(KvStore.class, false, false).forEach((name, store) -> {
			// Do not warn about KV Server's own wrappers.
			if (store != server.store() && !(store instanceof ForwardingKvStore)) {
				logger.warn("The KvStore bean '" + name + "' only sees the application's own calls, not those of "
						+ "etcdctl and other clients. For these, define a KvServerInterceptor or a KvGuard bean "
						+ "(see docs/embed/store.md). A StoreOptions bean chooses where the data is kept");
			}
		});
	}

}
