package dev.kvserver.server.internal.shared.extension;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The content that this project's optional modules serve over HTTP on the client port.
 *
 * @param webUi the pages of the console, {@code null} for none
 * @param apis further protocols for the store, with different paths
 */
public record HttpModules(@Nullable KvWebUi webUi, List<KvHttpApi> apis) {

	public static final HttpModules NONE = new HttpModules(null, List.of());

}
