package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.function.Supplier;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.spring.boot.server.internal.diagnostics.StartupReport;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.lifecycle.ConsoleSetup;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvServerDrainLifecycle;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvServerStartStopLifecycle;
import dev.kvserver.spring.boot.server.internal.lifecycle.V2Setup;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.properties.KvConsoleProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the client port, which serves
 * etcd's gRPC services, the JSON gateway, {@code /health}, {@code /version} and
 * {@code /metrics}. The port is opened before the application's beans are created, so
 * that they can connect to it. It is drained and closed when the context stops.
 * {@link KvHttpHandler} beans and the {@link ApplicationServices} are added when the
 * beans start. The {@link InterceptorChain} is created together with the port, since it
 * must see every call.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class)
@ConditionalOnBean(KvServer.class)
@Conditional({ EmbeddedServerCondition.class, OpenPortCondition.class })
@EnableConfigurationProperties({ KvServerProperties.class, KvConsoleProperties.class })
@Import(KvConsoleAndV2Configuration.class)
public final class KvClientPortAutoConfiguration {

	private static final String START_STOP = "kvServerStartStopLifecycle";

	/**
	 * Opens the port before other beans are created. Spring would otherwise create the
	 * application's beans before the auto-configured ones.
	 */
	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvServerOpening")
	static BeanFactoryInitializer<ListableBeanFactory> kvServerOpening() {
		return (factory) -> factory.getBean(START_STOP);
	}

	@Bean
	@ConditionalOnMissingBean(name = START_STOP)
	KvServerStartStopLifecycle kvServerStartStopLifecycle(KvServerProperties properties, KvServer server,
			ApplicationContext context, ObjectProvider<KvHttpHandler> handlers, InterceptorChain chain,
			ObjectProvider<ConsoleSetup> consoles, V2Setup v2, StartupReport report, ProtectionCheck protection) {
		protection.checkHttpAddresses();
		ApplicationServices services = new ApplicationServices(context, properties.getGrpc().getServices(),
				properties.getInterceptors());
		ConsoleSetup console = consoles.getIfAvailable();
		ServerInternals.of(server)
			.setHttpModules(new HttpModules((console != null) ? console.webUi() : null, v2.apis()));
		KvServerExtensions first = KvServerExtensions.builder()
			.interceptors(chain.interceptors())
			.authenticator(chain.authenticator())
			.starting(true)
			.build();
		if (properties.getListen().isEnabled()) {
			chain.gate().report();
		}
		Supplier<KvServerExtensions> all = () -> first.toBuilder()
			.httpHandlers(handlers.orderedStream().toList())
			.services(services.create(chain))
			.starting(false)
			.build();
		KvServerStartStopLifecycle lifecycle = new KvServerStartStopLifecycle(server, all, context,
				() -> report.clientPortOpened(console));
		lifecycle.open(first);
		return lifecycle;
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvServerDrainLifecycle")
	KvServerDrainLifecycle kvServerDrainLifecycle(KvServer server, ApplicationContext context) {
		return new KvServerDrainLifecycle(server, context);
	}

}
