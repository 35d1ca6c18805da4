/** Internal: adapters for Spring Integration and ShedLock. */
@NullMarked
package dev.kvserver.spring.boot.internal.coordination;

import org.jspecify.annotations.NullMarked;
