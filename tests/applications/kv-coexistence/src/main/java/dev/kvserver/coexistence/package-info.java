/**
 * KV Server beside libraries that could clash with it.
 */
@NullMarked
package dev.kvserver.coexistence;

import org.jspecify.annotations.NullMarked;
