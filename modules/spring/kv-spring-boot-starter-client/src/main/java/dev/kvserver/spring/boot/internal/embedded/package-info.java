/**
 * Internal: the interfaces by which the full starter adds its server.
 * <p>
 * The client starter knows the server only as the bean {@code EmbeddedServer}, and as
 * {@code BootstrapServer} for importing configuration before there are beans.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.embedded;

import org.jspecify.annotations.NullMarked;
