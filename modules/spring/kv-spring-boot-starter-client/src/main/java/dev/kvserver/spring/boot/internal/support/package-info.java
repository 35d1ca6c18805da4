/** Internal: small parts that both starters use. */
@NullMarked
package dev.kvserver.spring.boot.internal.support;

import org.jspecify.annotations.NullMarked;
