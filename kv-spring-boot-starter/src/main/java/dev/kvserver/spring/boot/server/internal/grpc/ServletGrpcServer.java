package dev.kvserver.spring.boot.server.internal.grpc;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.grpc.server.GrpcServletRegistration;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.security.SecurityContextServerInterceptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Spring Boot's gRPC server when it runs in a servlet container. */
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(WebServerInitializedEvent.class)
public final class ServletGrpcServer implements ApplicationServer {

	private static final String ADDRESS = "server.address";

	private static final String REMEDY = "Set 'spring.grpc.server.servlet.enabled=false', so that gRPC gets a port "
			+ "of its own.";

	private final ApplicationContext context;

	private final ExposedServices exposed;

	ServletGrpcServer(ApplicationContext context, ExposedServices exposed) {
		this.context = context;
		this.exposed = exposed;
	}

	/** Whether an application has this server, with or without etcd's services. */
	public static boolean existsIn(ApplicationContext context) {
		return GrpcLibraries.BOOT_SERVER
				&& ClassUtils.isPresent("io.grpc.servlet.jakarta.GrpcServlet", context.getClassLoader())
				&& ClassUtils.isPresent("jakarta.servlet.Servlet", context.getClassLoader())
				&& context.getBeanNamesForType(GrpcServletRegistration.class).length > 0;
	}

	@Override
	public String name() {
		return "the web server";
	}

	@Override
	public DataSize maxMessageSize() {
		return this.context.getBean(SpringGrpcServer.class).maxMessageSize();
	}

	@Override
	public @Nullable String unsetAddress() {
		return StringUtils.hasText(this.context.getEnvironment().getProperty(ADDRESS)) ? null : ADDRESS;
	}

	@Override
	public boolean listens() {
		return existsIn(this.context);
	}

	/**
	 * Only reports whether the web server uses TLS. The other details are not needed,
	 * since {@link #checkProtection} does not rely on properties.
	 */
	@Override
	public PortProtection protection() {
		Ssl ssl = Binder.get(this.context.getEnvironment()).bind("server.ssl", Ssl.class).orElse(null);
		return new PortProtection(Ssl.isEnabled(ssl), List.of(), List.of(), REMEDY);
	}

	@Override
	public void checkProtection(ProtectionCheck check) {
		check.checkServletContainer(name(), REMEDY);
	}

	@Override
	public void permitPings(KeepaliveOptions policy) {
		// The container answers pings, and gRPC's policy does not apply to it.
	}

	@EventListener
	void started(WebServerInitializedEvent event) {
		int port = event.getWebServer().getPort();
		if (event.getApplicationContext().equals(this.context) && port > 0 && listens()) {
			InetAddress host = Binder.get(this.context.getEnvironment()).bind(ADDRESS, InetAddress.class).orElse(null);
			this.exposed.listening(this, this, List.of(new InetSocketAddress(host, port)));
			if (GrpcLibraries.hasGrpcSecurity(this.context)
					&& this.context.getBeanNamesForType(SecurityContextServerInterceptor.class).length > 0) {
				new UncheckedStreams(this.context).report("the security filters of " + name());
			}
		}
	}

}
