/** Public: typed values, and transactions over them. */
@NullMarked
package dev.kvserver.client.value;

import org.jspecify.annotations.NullMarked;
