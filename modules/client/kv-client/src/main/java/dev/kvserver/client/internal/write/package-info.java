/**
 * Internal: the only way in which features change the store.
 * <p>
 * A feature describes a {@code Write}, and passes it to the {@code StoreWriter}. Start
 * reading at {@code WriteExecutor}, which admits, sends and recovers it. The means of
 * recovery are not visible outside of this package.
 */
@NullMarked
package dev.kvserver.client.internal.write;

import org.jspecify.annotations.NullMarked;
