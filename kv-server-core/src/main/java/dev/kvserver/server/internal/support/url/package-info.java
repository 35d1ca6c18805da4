/**
 * URLs as etcd parses them.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.url;

import org.jspecify.annotations.NullMarked;
