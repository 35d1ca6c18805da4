/** Public: leases, and the ownership of what lasts as long as a lease. */
@NullMarked
package dev.kvserver.client.lease;

import org.jspecify.annotations.NullMarked;
