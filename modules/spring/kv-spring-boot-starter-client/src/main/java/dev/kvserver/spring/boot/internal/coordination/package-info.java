/** Internal: the lifecycle of locks, and the leaders of Spring Integration. */
@NullMarked
package dev.kvserver.spring.boot.internal.coordination;

import org.jspecify.annotations.NullMarked;
