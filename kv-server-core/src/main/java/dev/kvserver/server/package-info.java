/**
 * The embeddable server. The entry point is {@link dev.kvserver.server.KvServer}.
 * <p>
 * Public: applications may use these types, and the types in the packages {@code backup},
 * {@code extension}, {@code failure}, {@code options}, {@code report} and {@code tls}.
 * The packages below {@code internal} may change in any release.
 */
@NullMarked
package dev.kvserver.server;

import org.jspecify.annotations.NullMarked;
