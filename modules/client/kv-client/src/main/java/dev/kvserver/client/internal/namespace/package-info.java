/** Internal: restricts a store to the keys with a prefix. */
@NullMarked
package dev.kvserver.client.internal.namespace;

import org.jspecify.annotations.NullMarked;
