/**
 * Connects the parts of a server. An {@link dev.kvserver.server.internal.engine.Engine}
 * is everything between the ports and the disk. The packages below this one start, serve
 * and supervise it.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine;

import org.jspecify.annotations.NullMarked;
