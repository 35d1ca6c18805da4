package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.extension.KvWebUi;
import dev.kvserver.spring.boot.server.properties.KvConsoleProperties;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The console of a server. This record does not expose types of the module
 * {@code kv-console}, since an application can exclude that module.
 *
 * @param webUi what the server needs to serve the console
 * @param announcement supplies the log message with the console's address, once the port
 * is open
 */
public record ConsoleSetup(KvWebUi webUi, Supplier<String> announcement) {

	public static final String CONSOLE_CLASS = "dev.kvserver.console.internal.KvConsole";

	private static final String ENABLED = "kv.console.enabled";

	/**
	 * Returns the console that the properties ask for, {@code null} for none.
	 * @param chain the names of the client port's interceptors, which the console
	 * displays
	 */
	public static @Nullable ConsoleSetup of(KvConsoleProperties properties, KvServer server, ApplicationContext context,
			List<String> chain) {
		if (ClassUtils.isPresent(CONSOLE_CLASS, context.getClassLoader())) {
			return WithModule.of(properties, server, context, chain);
		}
		if (Boolean.TRUE.equals(properties.getEnabled())) {
			throw new InvalidConfigurationPropertyValueException(ENABLED, true,
					"The console is not on the class path. Add the dependency 'dev.kvserver:kv-console'.");
		}
		return null;
	}

	private static KvWebUi withApplication(KvWebUi ui, ApplicationContext context, List<String> chain) {
		List<ServerInterceptor> interceptors = new ArrayList<>(ui.interceptors());
		interceptors.add(new ApplicationOverview(context, chain));
		return new KvWebUi(ui.files(), ui.methods(), interceptors);
	}

	/** Only loaded if {@code kv-console} is on the class path. */
	private static final class WithModule {

		static @Nullable ConsoleSetup of(KvConsoleProperties properties, KvServer server, ApplicationContext context,
				List<String> chain) {
			try {
				KvConsole console = KvConsole.of(server.options(), properties.getEnabled(), properties.getReadOnly());
				return (console != null) ? new ConsoleSetup(withApplication(console.webUi(), context, chain),
						() -> console.announcement(server)) : null;
			}
			catch (IllegalArgumentException ex) {
				throw new InvalidConfigurationPropertyValueException(ENABLED, true,
						ex.getMessage() + ". Leave 'kv.server.http.enabled' and 'kv.server.listen.enabled' on, "
								+ "or remove this property.");
			}
		}

	}

}
