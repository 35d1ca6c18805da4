package dev.kvserver.spring.boot.server.internal.ports;

import java.security.cert.X509Certificate;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.server.internal.options.Authorities;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Reads how the application's web servers are protected. Spring Boot's support for web
 * servers must be on the class path.
 */
public final class WebPorts {

	private static final String SERVER = "server.ssl";

	private static final String MANAGEMENT = "management.server.ssl";

	private WebPorts() {
	}

	/** Returns the protection of the main web server. */
	public static PortProtection ofServer(ApplicationContext context) {
		return read(SERVER, context);
	}

	/**
	 * Returns the protection of the Actuator's port. A port of its own has the settings
	 * of the main one, unless it has others.
	 */
	public static PortProtection ofActuator(ApplicationContext context) {
		Environment environment = context.getEnvironment();
		boolean own = ManagementPortType.get(environment) == ManagementPortType.DIFFERENT
				&& (ssl(MANAGEMENT, context) != null || ssl(SERVER, context) == null);
		return read(own ? MANAGEMENT : SERVER, context);
	}

	private static PortProtection read(String prefix, ApplicationContext context) {
		String remedy = "Set '" + prefix + ".bundle' to the bundle of the client port, and for client certificates '"
				+ prefix + ".client-auth=need'.";
		Ssl ssl = ssl(prefix, context);
		if (ssl == null || !ssl.isEnabled()) {
			return PortProtection.none(remedy);
		}
		SslBundle bundle = WebServerSslBundle.get(ssl, context.getBeanProvider(SslBundles.class).getIfAvailable());
		String[] protocols = bundle.getOptions().getEnabledProtocols();
		List<X509Certificate> authorities = (ssl.getClientAuth() == Ssl.ClientAuth.NEED)
				? Authorities.of(bundle.getManagers().getTrustManagerFactory()) : List.of();
		return new PortProtection(true, (protocols != null) ? List.of(protocols) : List.of(), authorities, false,
				remedy);
	}

	private static @Nullable Ssl ssl(String prefix, ApplicationContext context) {
		return Binder.get(context.getEnvironment()).bind(prefix, Ssl.class).orElse(null);
	}

}
