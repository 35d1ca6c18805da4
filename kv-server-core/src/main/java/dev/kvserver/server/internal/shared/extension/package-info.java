/**
 * The extensions that only our own modules add to a server: the console, the v2 API and
 * built-in interceptors.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.extension;

import org.jspecify.annotations.NullMarked;
