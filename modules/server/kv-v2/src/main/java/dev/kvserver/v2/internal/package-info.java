/**
 * etcd's v2 API, translated into calls of the v3 services. {@code KeyLayout} describes
 * the stored keys. In this package, paths, keys and values are strings with one character
 * for each byte, so they have the order of the store.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.v2.internal;

import org.jspecify.annotations.NullMarked;
