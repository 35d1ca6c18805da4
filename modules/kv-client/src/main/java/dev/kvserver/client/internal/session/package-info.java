/** Internal: keys on leases, as used by locks, claims and registrations. */
@NullMarked
package dev.kvserver.client.internal.session;

import org.jspecify.annotations.NullMarked;
