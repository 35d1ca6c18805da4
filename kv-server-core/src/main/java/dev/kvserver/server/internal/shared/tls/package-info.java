/**
 * The sources of certificates behind the properties and the flags.
 */
@NullMarked
package dev.kvserver.server.internal.shared.tls;

import org.jspecify.annotations.NullMarked;
