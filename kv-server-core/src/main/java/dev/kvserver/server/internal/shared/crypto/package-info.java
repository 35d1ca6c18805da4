/**
 * Reads and checks keys, certificates and the names of cipher suites.
 * <p>
 * Start reading at {@code PemKeys} and {@code KeyChecks}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.crypto;

import org.jspecify.annotations.NullMarked;
