/** Public: leases, and the ownerships that are based on them, such as a held lock. */
@NullMarked
package dev.kvserver.client.lease;

import org.jspecify.annotations.NullMarked;
