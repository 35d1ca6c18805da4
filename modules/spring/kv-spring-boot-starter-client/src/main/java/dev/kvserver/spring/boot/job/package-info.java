/**
 * Lists, runs and pauses scheduled jobs. Start with
 * {@link dev.kvserver.spring.boot.job.KvJobs}.
 */
@NullMarked
package dev.kvserver.spring.boot.job;

import org.jspecify.annotations.NullMarked;
