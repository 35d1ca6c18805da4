/**
 * The embeddable server. The entry point is {@link dev.kvserver.server.KvServer}.
 * <p>
 * Public: applications may use these types, and those of the packages {@code options},
 * {@code extension}, {@code tls}, {@code report}, {@code failure} and {@code flags}. The
 * packages below {@code internal} may change in every release.
 */
@NullMarked
package dev.kvserver.server;

import org.jspecify.annotations.NullMarked;
