package dev.kvserver.spring.boot.server.internal.grpc;

import java.security.cert.X509Certificate;
import java.util.List;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.internal.options.Authorities;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.inprocess.InProcessServerBuilder;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.DefaultGrpcServerFactory;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;
import org.springframework.util.unit.DataSize;

/** Spring Boot's gRPC server when it does not run in a servlet container. */
@ConditionalOnClass(GrpcServerProperties.class)
public final class SpringGrpcServer implements ApplicationServer {

	private static final String KEEPALIVE = "spring.grpc.server.keepalive.";

	private static final String PERMIT = KEEPALIVE + "permit.";

	private static final String REMEDY = "Set 'spring.grpc.server.ssl.bundle' to the bundle of the client port, and "
			+ "for client certificates 'spring.grpc.server.ssl.client-auth=require'.";

	private final ApplicationContext context;

	private final ExposedServices exposed;

	SpringGrpcServer(ApplicationContext context, ExposedServices exposed) {
		this.context = context;
		this.exposed = exposed;
	}

	/** Whether an application has this server, with or without etcd's services. */
	public static boolean existsIn(ApplicationContext context) {
		return GrpcLibraries.SPRING_GRPC && context.getBeanNamesForType(GrpcServerFactory.class).length > 0;
	}

	@Override
	public String name() {
		return "Spring Boot's gRPC server";
	}

	@Override
	public DataSize maxMessageSize() {
		return properties().getInbound().getMessage().getMaxSize();
	}

	@Override
	public boolean listens() {
		ResolvableType inProcess = ResolvableType.forClassWithGenerics(DefaultGrpcServerFactory.class,
				InProcessServerBuilder.class);
		return !this.context.getBeansOfType(GrpcServerFactory.class)
			.values()
			.stream()
			.allMatch((factory) -> inProcess.isAssignableFrom(ResolvableType.forInstance(factory)));
	}

	@Override
	public @Nullable String unsetAddress() {
		return (properties().getAddress() == null && properties().getNetty().getDomainSocketPath() == null)
				? "spring.grpc.server.address" : null;
	}

	@Override
	public PortProtection protection() {
		if (properties().getNetty().getDomainSocketPath() != null) {
			return PortProtection
				.none("Remove 'spring.grpc.server.netty.domain-socket-path', which has no TLS. " + REMEDY);
		}
		GrpcServerProperties.Ssl ssl = properties().getSsl();
		if (ssl.getBundle() == null || Boolean.FALSE.equals(ssl.getEnabled())) {
			return PortProtection.none(REMEDY);
		}
		if (!ssl.isSecure()) {
			return new PortProtection(true, List.of(), List.of(),
					"Remove 'spring.grpc.server.ssl.secure=false'. " + REMEDY);
		}
		SslBundle bundle = this.context.getBean(SslBundles.class).getBundle(ssl.getBundle());
		List<X509Certificate> authorities = (ssl.getClientAuth() == ClientAuth.REQUIRE)
				? Authorities.of(bundle.getManagers().getTrustManagerFactory()) : List.of();
		return new PortProtection(true, List.of(), authorities, REMEDY);
	}

	/**
	 * Changes the properties rather than the builder. Spring Boot applies all customizers
	 * after the properties, so a customizer still takes precedence.
	 */
	@Override
	public void permitPings(KeepaliveOptions policy) {
		Environment environment = this.context.getEnvironment();
		GrpcServerProperties.Keepalive keepalive = properties().getKeepalive();
		if (!environment.containsProperty(KEEPALIVE + "time")) {
			keepalive.setTime(ApplicationServer.pingTime(policy));
		}
		if (!environment.containsProperty(KEEPALIVE + "timeout")) {
			keepalive.setTimeout(policy.timeout());
		}
		GrpcServerProperties.Keepalive.Permit permit = keepalive.getPermit();
		if (!environment.containsProperty(PERMIT + "time")) {
			permit.setTime(policy.permitTime());
		}
		if (!environment.containsProperty(PERMIT + "without-calls")) {
			permit.setWithoutCalls(policy.permitWithoutCalls());
		}
	}

	@Override
	public String maxAgeProperty() {
		return KEEPALIVE + "connection.max-age";
	}

	@Override
	public String maxIdleTimeProperty() {
		return KEEPALIVE + "connection.max-idle-time";
	}

	private GrpcServerProperties properties() {
		return this.context.getBeanProvider(GrpcServerProperties.class).getIfAvailable(GrpcServerProperties::new);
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
