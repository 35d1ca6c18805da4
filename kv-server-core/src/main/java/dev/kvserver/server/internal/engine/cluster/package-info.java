/**
 * The ways to run with other servers.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.cluster;

import org.jspecify.annotations.NullMarked;
