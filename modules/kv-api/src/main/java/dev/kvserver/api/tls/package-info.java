/**
 * How members and clients verify the certificate of a server. Applications do not need
 * it.
 */
@NullMarked
package dev.kvserver.api.tls;

import org.jspecify.annotations.NullMarked;
