/**
 * Internal: the check that instances share the store if their features need that.
 * <p>
 * {@code SharedStoreCheck} decides whether the store is private to an instance. A feature
 * that needs a shared store reports to the check in two ways: a {@code SharedFeature}
 * bean detects that the application declares the feature, and {@code FeatureRegistry.use}
 * reports its actual use.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.sharing;

import org.jspecify.annotations.NullMarked;
