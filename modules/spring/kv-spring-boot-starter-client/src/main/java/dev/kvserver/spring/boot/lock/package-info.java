/** Public: the annotation for locks, and the locks of Spring Integration and ShedLock. */
@NullMarked
package dev.kvserver.spring.boot.lock;

import org.jspecify.annotations.NullMarked;
