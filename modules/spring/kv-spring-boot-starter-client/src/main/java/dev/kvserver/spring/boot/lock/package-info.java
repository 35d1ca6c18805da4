/**
 * Public: the locks of methods and web requests, and those of Spring Integration and
 * ShedLock.
 */
@NullMarked
package dev.kvserver.spring.boot.lock;

import org.jspecify.annotations.NullMarked;
