package dev.kvserver.spring.boot.server.internal.grpc;

import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.internal.options.Authorities;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import net.devh.boot.grpc.common.security.KeyStoreUtils;
import net.devh.boot.grpc.server.config.ClientAuth;
import net.devh.boot.grpc.server.config.GrpcServerProperties;
import net.devh.boot.grpc.server.config.GrpcServerProperties.Security;
import net.devh.boot.grpc.server.event.GrpcServerShutdownEvent;
import net.devh.boot.grpc.server.event.GrpcServerStartedEvent;
import net.devh.boot.grpc.server.interceptor.GlobalServerInterceptorRegistry;
import net.devh.boot.grpc.server.security.interceptors.AuthenticatingServerInterceptor;
import net.devh.boot.grpc.server.serverfactory.GrpcServerConfigurer;
import net.devh.boot.grpc.server.serverfactory.GrpcServerFactory;
import net.devh.boot.grpc.server.serverfactory.InProcessGrpcServerFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.util.unit.DataSize;

/**
 * The server of {@code net.devh}'s gRPC starter. That starter only finds services with
 * its own annotation, so etcd's services are added directly to the server builder.
 */
@ConditionalOnClass(GrpcServerConfigurer.class)
public final class DevhGrpcServer implements ApplicationServer {

	private static final String ADDRESS = "grpc.server.address";

	private static final String REMEDY = "Set 'grpc.server.security.enabled=true' with a key and a certificate. For "
			+ "client certificates, set 'grpc.server.security.client-auth=require', and "
			+ "'grpc.server.security.trust-cert-collection' to the CAs of the client port.";

	/** The default of grpc-java. */
	private static final DataSize GRPC_MESSAGE_SIZE = DataSize.ofMegabytes(4);

	private final ApplicationContext context;

	private final ExposedServices exposed;

	DevhGrpcServer(ApplicationContext context, ExposedServices exposed) {
		this.context = context;
		this.exposed = exposed;
	}

	@Bean
	GrpcServerConfigurer kvServicesConfigurer(EtcdServices services) {
		Supplier<List<ServerServiceDefinition>> intercepted = SingletonSupplier
			.of(() -> services.withFurther(globalInterceptors()));
		return (builder) -> builder.addServices(intercepted.get());
	}

	private List<ServerInterceptor> globalInterceptors() {
		List<ServerInterceptor> global = this.context.getBean(GlobalServerInterceptorRegistry.class)
			.getServerInterceptors();
		if (global.stream().anyMatch(AuthenticatingServerInterceptor.class::isInstance)) {
			new UncheckedStreams(this.context).report("the security of " + name());
		}
		return global;
	}

	@Override
	public String name() {
		return "net.devh's gRPC server";
	}

	@Override
	public DataSize maxMessageSize() {
		return Objects.requireNonNullElse(this.context.getBean(GrpcServerProperties.class).getMaxInboundMessageSize(),
				GRPC_MESSAGE_SIZE);
	}

	@Override
	public @Nullable String unsetAddress() {
		return StringUtils.hasText(this.context.getEnvironment().getProperty(ADDRESS)) ? null : ADDRESS;
	}

	@Override
	public boolean listens() {
		return !this.context.getBeansOfType(GrpcServerFactory.class)
			.values()
			.stream()
			.allMatch(InProcessGrpcServerFactory.class::isInstance);
	}

	@Override
	public PortProtection protection() {
		Security security = this.context.getBean(GrpcServerProperties.class).getSecurity();
		if (!security.isEnabled()) {
			return PortProtection.none(REMEDY);
		}
		return new PortProtection(true,
				(security.getProtocols() != null) ? List.of(security.getProtocols()) : List.of(),
				(security.getClientAuth() == ClientAuth.REQUIRE) ? authorities(security) : List.of(), REMEDY);
	}

	/**
	 * Returns the trusted CAs. The JDK's public CAs do not count, since anybody can get a
	 * certificate from them. If the server uses the public CAs, the list is empty.
	 */
	private static List<X509Certificate> authorities(Security security) {
		try {
			if (security.getTrustCertCollection() != null) {
				try (InputStream pem = security.getTrustCertCollection().getInputStream()) {
					return PemContent.load(pem).getCertificates();
				}
			}
			return (security.getTrustStore() != null)
					? Authorities.of(KeyStoreUtils.loadTrustManagerFactory(security.getTrustStoreFormat(),
							security.getTrustStore(), security.getTrustStorePassword()))
					: List.of();
		}
		catch (IOException | GeneralSecurityException ex) {
			throw new IllegalStateException("The trusted CAs of 'grpc.server.security' cannot be read", ex);
		}
	}

	/**
	 * Changes the properties rather than the builder. The starter applies all configurers
	 * after the properties, so a configurer still takes precedence.
	 */
	@Override
	public void permitPings(KeepaliveOptions policy) {
		Environment environment = this.context.getEnvironment();
		GrpcServerProperties properties = this.context.getBean(GrpcServerProperties.class);
		if (!environment.containsProperty("grpc.server.keep-alive-time")) {
			properties.setKeepAliveTime(ApplicationServer.pingTime(policy));
			// That starter's in-process server fails if pings are enabled.
			if (!environment.containsProperty("grpc.server.enable-keep-alive")
					&& properties.getInProcessName() == null) {
				properties.setEnableKeepAlive(true);
			}
		}
		if (!environment.containsProperty("grpc.server.keep-alive-timeout")) {
			properties.setKeepAliveTimeout(policy.timeout());
		}
		if (!environment.containsProperty("grpc.server.permit-keep-alive-time")) {
			properties.setPermitKeepAliveTime(policy.permitTime());
		}
		if (!environment.containsProperty("grpc.server.permit-keep-alive-without-calls")) {
			properties.setPermitKeepAliveWithoutCalls(policy.permitWithoutCalls());
		}
	}

	@Override
	public String maxAgeProperty() {
		return "grpc.server.max-connection-age";
	}

	@Override
	public String maxIdleTimeProperty() {
		return "grpc.server.max-connection-idle";
	}

	@EventListener
	void started(GrpcServerStartedEvent event) {
		this.exposed.started(this, event.getSource(), event.getServer());
	}

	@EventListener
	void stopping(GrpcServerShutdownEvent event) {
		this.exposed.stopping(event.getServer());
	}

}
