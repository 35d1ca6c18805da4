package dev.kvserver.spring.boot.autoconfigure;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;

/**
 * The server of a client without endpoints, determined before the application context
 * exists.
 *
 * @param embedded whether the server runs in this application
 * @param url the URL of the existing server that this application uses, {@code null} for
 * none
 */
public record ServerLocation(boolean embedded, @Nullable String url) {

	/**
	 * Determines the server. May block to check for an existing one.
	 * @param binder binds the properties
	 * @return the server
	 */
	public static ServerLocation of(Binder binder) {
		String mode = binder.bind("kv.server.mode", String.class).orElse("");
		if (!binder.bind("kv.server.enabled", Boolean.class).orElse(true) || mode.equalsIgnoreCase("external")) {
			return new ServerLocation(false, null);
		}
		String url = mode.equalsIgnoreCase("auto") ? AutoMode.find(binder, PodDefaults.current()) : null;
		return new ServerLocation(url == null, url);
	}

}
