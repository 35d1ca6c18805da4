/**
 * Turns the options for TLS into contexts, and checks the certificates of clients.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.tls;

import org.jspecify.annotations.NullMarked;
