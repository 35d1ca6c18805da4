/**
 * The sources of certificates behind the properties and the flags.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.tls;

import org.jspecify.annotations.NullMarked;
