package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultBootstrapServer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultEmbeddedServer;
import dev.kvserver.spring.boot.server.internal.embedded.InProcessRedirect;
import dev.kvserver.spring.boot.server.internal.embedded.MajorityWait;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServices;
import dev.kvserver.spring.boot.server.internal.grpc.BuiltInInterceptors;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServiceBeans;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.lifecycle.ClusterLeaderPublisher;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvLivenessReporter;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.lifecycle.StartupReport;
import dev.kvserver.spring.boot.server.internal.lifecycle.UnusedSettings;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.SslBundleReloader;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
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
import org.springframework.context.annotation.Lazy;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the embedded server and its
 * store. Other beans can use them until they are destroyed.
 */
@AutoConfiguration(after = SslAutoConfiguration.class, before = KvClientAutoConfiguration.class)
@Conditional(EmbeddedServerCondition.class)
@EnableConfigurationProperties({ KvServerProperties.class, KvClusterProperties.class, KvBackupProperties.class })
@ImportRuntimeHints(ServerRuntimeHints.class)
@Import({ BuiltInInterceptors.class, EtcdServiceBeans.class })
public final class KvServerAutoConfiguration {

	private static final Log logger = LogFactory.getLog(KvServerAutoConfiguration.class);

	@Bean
	@ConditionalOnMissingBean
	Clock kvClock() {
		return Clock.system();
	}

	/** Backs off for the application's own options, which it would not describe. */
	@Bean
	@ConditionalOnMissingBean({ StoreOptions.class, KvServerOptions.class })
	StoreOptions kvStoreOptions(KvServerProperties properties) {
		return StoreOptionsMapper.options(properties.getStore());
	}

	@Bean
	@ConditionalOnMissingBean({ KeepaliveOptions.class, KvServerOptions.class })
	KeepaliveOptions kvKeepaliveOptions(KvServerProperties properties) {
		return properties.getGrpc().getKeepalive().options();
	}

	@Bean
	@ConditionalOnMissingBean
	KvServerOptions kvServerOptions(KvServerProperties properties, KvClusterProperties cluster,
			KvBackupProperties backup, Clock clock, ApplicationContext context, ObjectProvider<SslBundles> bundles,
			StoreOptions store, KeepaliveOptions keepalive, ObjectProvider<KvServerOptionsCustomizer> customizers) {
		StoreProperties configured = properties.getStore();
		if ((configured.getRestoreFrom() != null && (store.isDurable() || !configured.excludesDataDir())
				&& store.restore() == null) || !store.discardedBranches().containsAll(configured.getDiscardHistory())) {
			throw new InvalidPropertiesException("The StoreOptions bean ignores 'restore-from' or 'discard-history'.",
					"Set 'restore' or 'discardedBranches' in the builder of that bean, or remove the property.");
		}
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
			ObjectProvider<StoreOptions> store, ObjectProvider<KeepaliveOptions> keepalive) {
		// The backups are added to the bean from their own properties.
		store.ifAvailable((bean) -> requireInForce(bean.toBuilder().backup(null).build(),
				options.store().toBuilder().backup(null).build()));
		keepalive.ifAvailable((bean) -> requireInForce(bean, options.port().keepalive()));
		if (DefaultEmbeddedServer.isPrivate(options)) {
			check.ifAvailable(SharedStoreCheck::beforePrivateServerOpens);
		}
		DefaultBootstrapServer early = bootstrap.getIfAvailable();
		ManagedServer open = (early != null) ? early.handOver(factory, options) : new ManagedServer(factory, options);
		PeerSecurity.report(open.server());
		return open;
	}

	/** Other beans, and the paths of generated files, rely on what the bean says. */
	private static void requireInForce(Object bean, Object inForce) {
		if (!bean.equals(inForce)) {
			String type = bean.getClass().getSimpleName();
			throw new InvalidPropertiesException("The options of the KV server differ from the " + type + " bean.",
					"Define the values in a bean of the type " + type + ", and use that bean wherever a "
							+ "KvServerOptionsCustomizer or a KvServerOptions bean sets them.");
		}
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvServer kvServer(ManagedServer open) {
		return open.server();
	}

	@Bean
	@ConditionalOnMissingBean
	ServedAddresses kvServedAddresses(KvServer server, KvServerProperties properties, KvClusterProperties cluster) {
		return new ServedAddresses(server, properties, cluster);
	}

	@Bean
	@ConditionalOnMissingBean
	ProtectionCheck kvProtectionCheck(KvServer server, KvServerProperties properties) {
		return new ProtectionCheck(server.options().port(), properties.isAllowLessProtectedPorts());
	}

	@Bean
	@ConditionalOnMissingBean
	StartupReport kvStartupReport(KvServer server, ServedAddresses addresses, ApplicationContext context) {
		return new StartupReport(server.options(), addresses, context);
	}

	/** Silent in tests, which close ports and leave servers out on purpose. */
	@Bean
	@ConditionalOnMissingBean(name = "kvUnusedSettingsWarning")
	SmartInitializingSingleton kvUnusedSettingsWarning(KvServerProperties properties,
			ConfigurableApplicationContext context) {
		return () -> {
			if (!IsolationDefaults.appliesTo(context.getEnvironment())) {
				new UnusedSettings(context).log(properties);
			}
		};
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvStore kvStore(KvServer server) {
		return server.store();
	}

	/** Runs when all beans exist, since any post-processor can wrap the store. */
	@Bean
	@ConditionalOnMissingBean(name = "kvStoreWrapperCheck")
	SmartInitializingSingleton kvStoreWrapperCheck(KvServer server, ApplicationContext context) {
		return () -> context.getBeansOfType(KvStore.class, false, false).forEach((name, store) -> {
			// Our own wrappers, such as that of the starter for tests, need no advice.
			if (store != server.store() && !(store instanceof ForwardingKvStore)) {
				logger.warn("The KvStore bean '" + name + "' only sees the application's own calls, not those of "
						+ "etcdctl and other clients. For these, define a KvServerInterceptor or a KvGuard bean "
						+ "(see docs/embed/store.md). A StoreOptions bean chooses where the data is kept");
			}
		});
	}

	/** Lazy, since the chain is only needed if the gRPC services are exposed. */
	@Bean
	@Lazy
	@ConditionalOnMissingBean
	InterceptorChain kvInterceptorChain(KvServerProperties properties, KvServerOptions options,
			ApplicationContext context) {
		if (properties.getGrpc().getServices().isEmpty()) {
			ApplicationServices.checkDenied(context, properties.getInterceptors(), List.of());
		}
		InterceptorChain chain = new InterceptorChain(properties.getInterceptors(),
				properties.getAuth().getPrincipals(), context);
		chain.restrictions().forEach((restriction) -> PeerSecurity.requireProtection(options, restriction));
		return chain;
	}

	/** Not lazy, since no other bean depends on this one. */
	@Bean
	@Lazy(false)
	@ConditionalOnBean(SslBundles.class)
	@ConditionalOnMissingBean
	SslBundleReloader kvServerTlsReload(KvServer server, SslBundles bundles) {
		return new SslBundleReloader(server, bundles);
	}

	@Bean
	@ConditionalOnMissingBean
	ClusterLeaderPublisher kvClusterLeaderPublisher(KvServer server, ApplicationContext context) {
		return new ClusterLeaderPublisher(server, context);
	}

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
	KvLivenessReporter kvLivenessReporter(KvServer server, ApplicationContext context) {
		return new KvLivenessReporter(server, context);
	}

	@Bean(destroyMethod = "close")
	@Lazy
	@ConditionalOnClass(name = "io.etcd.jetcd.Client")
	@ConditionalOnMissingBean
	InProcessRedirect kvInProcessRedirect(KvServer server, InterceptorChain chain) {
		return new InProcessRedirect(
				ServerInternals.of(server).grpcServices(chain.interceptors(), chain.authenticator()));
	}

	@Bean
	@ConditionalOnMissingBean
	EmbeddedServer kvEmbeddedServer(KvServer server, ApplicationContext context) {
		return new DefaultEmbeddedServer(server, context);
	}

}
