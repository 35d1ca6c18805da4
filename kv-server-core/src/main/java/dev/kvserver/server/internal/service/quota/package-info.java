/**
 * Internal: quotas for prefixes, which keep one tenant from filling the store.
 * {@link dev.kvserver.server.internal.service.quota.PrefixQuotas} knows which prefixes
 * have a quota and how much of it they use, and
 * {@link dev.kvserver.server.internal.service.quota.PrefixAdmission} checks the writes of
 * clients against them.
 * <p>
 * Nothing is stored for a quota: the index already knows the size of each range. The
 * check precedes the log, so members with different settings still apply the same writes.
 */
@NullMarked
package dev.kvserver.server.internal.service.quota;

import org.jspecify.annotations.NullMarked;
