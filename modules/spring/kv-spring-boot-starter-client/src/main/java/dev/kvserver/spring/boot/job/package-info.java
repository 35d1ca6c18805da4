/** Public: lists, runs and pauses scheduled jobs. */
@NullMarked
package dev.kvserver.spring.boot.job;

import org.jspecify.annotations.NullMarked;
