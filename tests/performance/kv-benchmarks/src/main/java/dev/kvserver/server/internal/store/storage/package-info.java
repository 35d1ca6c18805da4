/** What the stores cost. */
@NullMarked
package dev.kvserver.server.internal.store.storage;

import org.jspecify.annotations.NullMarked;
