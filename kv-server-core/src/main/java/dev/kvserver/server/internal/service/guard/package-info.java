/**
 * The effect of each method, and the interceptors that judge and log calls by it.
 * <p>
 * Start reading at {@code MethodEffects} and {@code GuardInterceptor}.
 * <p>
 * {@code MethodEffects} declares the effect of each method, and a test fails for one that
 * is missing. The keys follow from the request alone, so a replica without data finds the
 * same. Only those of a lease are read from a member ({@code LeaseLookup}), and a
 * revocation only applies to the keys that were judged ({@code RevocationCondition}).
 * Applications see an effect and its caller as a {@code KvEffect}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.guard;

import org.jspecify.annotations.NullMarked;
