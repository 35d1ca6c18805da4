/**
 * The configuration of TLS: keys, certificates, versions and ciphers, and the checks of
 * client certificates. Independent of connections and of gRPC.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.tls;

import org.jspecify.annotations.NullMarked;
