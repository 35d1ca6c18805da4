/**
 * Reads keys and certificates from PEM files.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.pem;

import org.jspecify.annotations.NullMarked;
