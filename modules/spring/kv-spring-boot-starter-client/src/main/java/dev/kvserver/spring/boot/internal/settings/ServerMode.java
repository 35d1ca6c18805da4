package dev.kvserver.spring.boot.internal.settings;

import java.util.Locale;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Which server the application uses. Nothing else reads {@value #PROPERTY}. */
public enum ServerMode {

	/**
	 * The server of {@code kv-spring-boot-starter}, alone or in a cluster. Features that
	 * instances must share are checked. This is the default.
	 */
	EMBEDDED,

	/** The same server, in an application that only has one instance at a time. */
	STANDALONE,

	/** A server in another process. The application only has a client. */
	EXTERNAL;

	public static final String PROPERTY = "kv.server.mode";

	public static ServerMode of(Environment environment) {
		return of(Binder.get(environment));
	}

	/**
	 * Returns the mode of the properties that are known so far.
	 * @throws InvalidPropertiesException if the value is not a mode
	 */
	public static ServerMode of(Binder binder) {
		String value = KvBindHandler.bind(binder, PROPERTY, String.class).orElseGet(() -> "");
		try {
			return value.isEmpty() ? EMBEDDED : valueOf(value.toUpperCase(Locale.ROOT));
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidPropertiesException("'" + PROPERTY + "' is '" + value + "', which is not a mode.",
					"Set it to 'embedded' to run the server in this application, to 'standalone' if that is the only "
							+ "instance, or to 'external' to use the server at 'kv.client.endpoints'.");
		}
	}

	/** Whether the mode asks for a server in this application. */
	public boolean hasServer() {
		return this != EXTERNAL;
	}

}
