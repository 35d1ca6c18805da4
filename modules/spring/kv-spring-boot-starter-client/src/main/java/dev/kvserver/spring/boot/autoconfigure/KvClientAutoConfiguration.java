package dev.kvserver.spring.boot.autoconfigure;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.spring.boot.connection.KvChannelCustomizer;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.connection.ClientFactory;
import dev.kvserver.spring.boot.internal.connection.PropertiesKvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.secret.EncryptionSecrets;
import dev.kvserver.spring.boot.internal.secret.SecretCheck;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.internal.support.MessageRuntimeHints;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.properties.KvEncryptionProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the client. If endpoints are
 * configured, the client uses external servers. Otherwise, it calls the embedded server
 * in process.
 */
@AutoConfiguration(after = SslAutoConfiguration.class)
@EnableConfigurationProperties({ KvClientProperties.class, KvEncryptionProperties.class })
@Import(KvBindHandler.Advisor.class)
@ImportRuntimeHints(MessageRuntimeHints.class)
public final class KvClientAutoConfiguration {

	private static final Log logger = LogFactory.getLog(KvClientAutoConfiguration.class);

	@Bean
	@ConditionalOnMissingBean(KvConnectionDetails.class)
	PropertiesKvConnectionDetails kvConnectionDetails(KvClientProperties properties,
			ObjectProvider<SslBundles> bundles) {
		return new PropertiesKvConnectionDetails(properties, bundles.getIfAvailable());
	}

	/**
	 * The store of the external servers, for an application without an embedded server.
	 */
	@Bean(destroyMethod = "close")
	@ConditionalOnMissingBean(KvStore.class)
	GrpcKvStore kvRemoteStore(KvClientProperties properties, KvConnectionDetails details,
			ObjectProvider<KvChannelCustomizer> customizers, ObjectProvider<SslBundles> bundles) {
		return connect(new ClientFactory(properties, details, bundles.getIfAvailable()), customizers);
	}

	@Bean(destroyMethod = "close")
	@ConditionalOnMissingBean
	KvClient kvClient(KvClientProperties properties, KvConnectionDetails details, ObjectProvider<KvStore> stores,
			ObjectProvider<KvClientCustomizer> customizers, ObjectProvider<KvChannelCustomizer> channelCustomizers,
			ObjectProvider<SslBundles> bundles, ObjectProvider<KvTracer> tracer,
			ObjectProvider<EmbeddedServer> embedded, ConfigurableApplicationContext context) {
		ConfigurableEnvironment environment = context.getEnvironment();
		ClientFactory source = new ClientFactory(properties, details, bundles.getIfAvailable());
		KvStore store = stores.getObject();
		KvClientBuilder builder;
		if (store instanceof GrpcKvStore) {
			builder = source.client(store);
		}
		else if (details.getEndpoints().isEmpty()) {
			source.checkEmbedded();
			builder = source.client(store);
			embedded.ifAvailable((server) -> builder.startAfter(server.majority()));
		}
		else {
			GrpcKvStore other = connect(source, channelCustomizers);
			builder = source.client(other).onClose(other::close);
		}
		if (Threading.VIRTUAL.isActive(environment)) {
			builder.executor(new VirtualThreadTaskExecutor("kv-client-listener-"));
		}
		Set<String> leftovers = ConcurrentHashMap.newKeySet();
		builder.secrets(
				() -> EncryptionSecrets.resolve(environment, defaultSecret(store, details, context), leftovers::add));
		tracer.ifAvailable(builder::tracer);
		customizers.orderedStream().forEach((customizer) -> customizer.customize(builder));
		KvClient client = builder.build();
		ClientInternals.of(client).encryption().setLeftover(leftovers::contains);
		if (EncryptionSecrets.mustBeRecorded(environment, defaultSecret(store, details, context))) {
			ClientInternals.of(client).encryption().expectUse();
		}
		return client;
	}

	@Bean
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	SharedStoreCheck kvSharedStoreCheck(ConfigurableListableBeanFactory beans, Environment environment) {
		return new SharedStoreCheck(beans, environment);
	}

	@Bean
	@ConditionalOnMissingBean
	static SecretCheck kvSecretCheck(ConfigurableApplicationContext context) {
		return new SecretCheck(context);
	}

	private static DefaultSecret defaultSecret(KvStore store, KvConnectionDetails details, BeanFactory beans) {
		DefaultSecret source;
		if (!(store instanceof GrpcKvStore) && details.getEndpoints().isEmpty()) {
			source = beans.getBeanProvider(EmbeddedServer.class).getIfAvailable();
		}
		else {
			// The secret of an embedded server says nothing about other servers.
			source = (details instanceof DefaultSecret own) ? own : null;
		}
		return (source != null) ? source : () -> null;
	}

	private static GrpcKvStore connect(ClientFactory source, ObjectProvider<KvChannelCustomizer> customizers) {
		GrpcKvStoreBuilder channel = source.channel();
		customizers.orderedStream().forEach((customizer) -> customizer.customize(channel));
		GrpcKvStore store = source.connect(channel);
		logger.info("The KV client connects to " + String.join(", ", source.endpoints())
				+ ", and does not use an embedded server");
		return store;
	}

}
