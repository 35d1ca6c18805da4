/** Internal: how members and clients verify certificates. */
@NullMarked
package dev.kvserver.api.internal.tls;

import org.jspecify.annotations.NullMarked;
