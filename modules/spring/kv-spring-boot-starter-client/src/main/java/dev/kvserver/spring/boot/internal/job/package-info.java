/**
 * Internal: runs the scheduled methods of a role once for each turn.
 * <p>
 * {@code JobProcessor} finds the jobs, and {@code JobScheduler} learns their schedules.
 * {@code RoleJobs} decides which of them run in this instance, and {@code Job} decides
 * when. {@code StoredJobs} controls them from any instance, through the keys of a
 * {@code JobFolder}.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.job;

import org.jspecify.annotations.NullMarked;
