/** Internal: the lifecycle of locks. */
@NullMarked
package dev.kvserver.spring.boot.internal.coordination;

import org.jspecify.annotations.NullMarked;
