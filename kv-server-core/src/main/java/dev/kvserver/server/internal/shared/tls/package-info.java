/**
 * The certificate sources that the properties and the flags configure.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.tls;

import org.jspecify.annotations.NullMarked;
