/** Internal: the implementation of the client, with its watches and leases. */
@NullMarked
package dev.kvserver.client.internal.context;

import org.jspecify.annotations.NullMarked;
