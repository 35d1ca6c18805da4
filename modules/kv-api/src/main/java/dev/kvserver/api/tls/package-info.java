/**
 * How members and clients verify certificates. Applications do not need it.
 */
@NullMarked
package dev.kvserver.api.tls;

import org.jspecify.annotations.NullMarked;
