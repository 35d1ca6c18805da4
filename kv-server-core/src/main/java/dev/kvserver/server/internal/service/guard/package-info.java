/**
 * The effect of each method, and the interceptors that check and log calls based on their
 * effect.
 * <p>
 * Start reading at {@code MethodEffects} and {@code GuardInterceptor}.
 * <p>
 * {@code MethodEffects} declares the effect of each method, and a test fails if a method
 * is missing. The keys are derived from the request alone, so a forwarding instance
 * without data finds the same keys as a member. Only the keys of a lease are read from a
 * member ({@code LeaseLookup}), and a revocation only applies to the keys that were
 * checked ({@code RevocationCondition}). Applications see an effect and its caller as a
 * {@code KvEffect}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.guard;

import org.jspecify.annotations.NullMarked;
