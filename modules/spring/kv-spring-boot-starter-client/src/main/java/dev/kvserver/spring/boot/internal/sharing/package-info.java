/**
 * Internal: the check that instances share the store if their features need that.
 * <p>
 * {@code SharedStoreCheck} decides whether the store is private to an instance. It learns
 * of a feature in two ways: the application declares it, by injecting its API or in a way
 * that a {@code SharedFeature} bean detects, or {@code FeatureRegistry.use} reports its
 * actual use.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.sharing;

import org.jspecify.annotations.NullMarked;
