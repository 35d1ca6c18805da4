package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.internal.diagnostics.KvDiagnosticsConfiguration;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultBootstrapServer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultEmbeddedServer;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.options.DatabaseStarter;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import dev.kvserver.spring.boot.server.internal.options.OptionsBeansCheck;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the embedded server. It combines
 * the properties, the store and the keepalive policy into {@link KvServerOptions}, and
 * opens the {@link KvServer} with these options. Other beans can use the server until
 * they are destroyed.
 */
@AutoConfiguration(after = SslAutoConfiguration.class, before = KvClientAutoConfiguration.class)
@Conditional(EmbeddedServerCondition.class)
@EnableConfigurationProperties({ KvServerProperties.class, KvClusterProperties.class, KvBackupProperties.class })
@ImportRuntimeHints(ServerRuntimeHints.class)
@Import({ KvBindHandler.Advisor.class, KvStoreConfiguration.class, KvInterceptorsConfiguration.class,
		KvKeepaliveConfiguration.class, KvGrpcServicesConfiguration.class, KvEmbeddedClientConfiguration.class,
		KvClusterConfiguration.class, KvTlsReloadConfiguration.class, KvMetricsPortConfiguration.class,
		KvDiagnosticsConfiguration.class })
public final class KvServerAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	Clock kvClock() {
		return Clock.system();
	}

	@Bean
	@ConditionalOnMissingBean
	KvServerOptions kvServerOptions(KvServerProperties properties, KvClusterProperties cluster,
			KvBackupProperties backup, Clock clock, ApplicationContext context, ObjectProvider<SslBundles> bundles,
			StoreOptions store, KeepaliveOptions keepalive, ObjectProvider<KvServerOptionsCustomizer> customizers) {
		OptionsBeansCheck.requireRecoverySettings(store, properties.getStore());
		return ServerOptionsMapper.options(properties, cluster, backup, Binder.get(context.getEnvironment()),
				bundles.getIfAvailable(), store, keepalive, (builder) -> {
					builder.clock(clock);
					customizers.orderedStream().forEach((customizer) -> customizer.customize(builder));
				}, context.getClassLoader());
	}

	@Bean
	@ConditionalOnMissingBean
	KvServerFactory kvServerFactory() {
		return ManagedServer.DEFAULT_FACTORY;
	}

	@Bean(destroyMethod = "close")
	@ConditionalOnMissingBean({ ManagedServer.class, KvServer.class })
	ManagedServer kvManagedServer(KvServerFactory factory, KvServerOptions options,
			ObjectProvider<DefaultBootstrapServer> bootstrap, ObjectProvider<SharedStoreCheck> check,
			ObjectProvider<StoreOptions> store, ObjectProvider<KeepaliveOptions> keepalive,
			KvServerProperties properties, ConfigurableApplicationContext context) {
		OptionsBeansCheck.requireInForce(store, keepalive, options);
		DefaultBootstrapServer early = bootstrap.getIfAvailable();
		if (early == null) {
			// A server that is open already checks this itself, with better advice.
			requireLocation(options, properties, context);
		}
		if (!IsolationDefaults.appliesTo(context.getEnvironment())) {
			MemoryFallback.requireDirectory(options, properties.getStore(), context);
		}
		if (DefaultEmbeddedServer.isPrivate(options)) {
			check.ifAvailable(SharedStoreCheck::beforePrivateServerOpens);
		}
		ManagedServer open = (early != null) ? early.handOver(factory, options) : new ManagedServer(factory, options);
		PeerSecurity.report(open.server());
		return open;
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvServer kvServer(ManagedServer open) {
		return open.server();
	}

	/** The application's direct access to the data. */
	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvStore kvStore(KvServer server, KvServerProperties properties, ConfigurableApplicationContext context) {
		// The application's own server or factory may not have used the options.
		requireLocation(server.options(), properties, context);
		return server.store();
	}

	/**
	 * A test and a training run are exempt, since they replace the location themselves.
	 */
	private static void requireLocation(KvServerOptions options, KvServerProperties properties,
			ConfigurableApplicationContext context) {
		if (!IsolationDefaults.appliesTo(context.getEnvironment())) {
			OptionsBeansCheck.requireLocation(options.store(), properties.getStore(),
					context.getBeanProvider(DatabaseStarter.class).getIfAvailable());
			OptionsBeansCheck.requireCopies(options, context.getBean(KvClusterProperties.class),
					context.getBean(KvBackupProperties.class));
		}
	}

}
