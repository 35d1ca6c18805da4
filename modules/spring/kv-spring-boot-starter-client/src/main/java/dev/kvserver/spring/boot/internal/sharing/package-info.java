/**
 * Internal: the check that instances share the store if their features need that.
 * <p>
 * {@code SharedStoreCheck} decides whether the store is private to an instance. A feature
 * that instances must share reports to it with a {@code SharedFeature} bean if the
 * application declares it, and with {@code FeatureRegistry.use} when it is used.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.sharing;

import org.jspecify.annotations.NullMarked;
