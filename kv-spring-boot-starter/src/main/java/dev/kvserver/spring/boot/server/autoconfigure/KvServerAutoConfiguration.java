package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.server.KvKeepalivePolicy;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultBootstrapServer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultEmbeddedServer;
import dev.kvserver.spring.boot.server.internal.embedded.InProcessRedirect;
import dev.kvserver.spring.boot.server.internal.embedded.MajorityWait;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.lifecycle.ClusterLeaderPublisher;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvLivenessReporter;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.SslBundleReloader;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.springframework.beans.factory.ObjectProvider;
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
			ObjectProvider<KvKeepalivePolicy> keepalive, ObjectProvider<KvServerOptionsCustomizer> customizers) {
		return ServerOptionsMapper.options(properties, cluster, backup, Binder.get(context.getEnvironment()),
				bundles.getIfAvailable(), keepalive.getIfAvailable(), (builder) -> {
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
			ObjectProvider<DefaultBootstrapServer> bootstrap, ObjectProvider<SharedStoreCheck> check) {
		if (DefaultEmbeddedServer.isPrivate(options)) {
			check.ifAvailable(SharedStoreCheck::beforePrivateServerOpens);
		}
		DefaultBootstrapServer early = bootstrap.getIfAvailable();
		ManagedServer open = (early != null) ? early.handOver(factory, options) : new ManagedServer(factory, options);
		PeerSecurity.report(open.server());
		return open;
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvServer kvServer(ManagedServer open) {
		return open.server();
	}

	@Bean(destroyMethod = "")
	@ConditionalOnMissingBean
	KvStore kvStore(KvServer server) {
		return server.store();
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
		SslBundleReloader reload = new SslBundleReloader(server);
		reload.watch(bundles);
		return reload;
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
		return new InProcessRedirect(server.grpcServices(chain.interceptors(), chain.authenticator()));
	}

	@Bean
	@ConditionalOnMissingBean
	EmbeddedServer kvEmbeddedServer(KvServer server, ApplicationContext context) {
		return new DefaultEmbeddedServer(server, context);
	}

}
