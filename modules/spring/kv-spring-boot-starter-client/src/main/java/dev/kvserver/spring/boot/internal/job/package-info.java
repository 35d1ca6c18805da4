/**
 * Internal: runs the scheduled methods that are annotated with {@code @KvLeaderOnly}, so
 * that each schedule holds for the application as a whole.
 *
 * <h2>Terms</h2>
 * <ul>
 * <li>A <em>job</em> is such a method of one bean, and a <em>turn</em> is one call of it.
 * A turn is identified by its time.</li>
 * <li>The <em>record</em> of a job is a key that names its last turn and the outcome. A
 * <em>frequent</em> schedule records nothing, since the next turn makes up for a lost
 * one.</li>
 * <li>Each candidate of a role stores a <em>list</em> of its jobs, and the
 * <em>roster</em> consists of all candidates and their lists. The first candidate that
 * has a job is its <em>runner</em>, and the runner's right is its <em>claim</em>.</li>
 * <li>A <em>request</em> is the text {@code run} in the place of a record. Until the
 * requested turn begins, the runner keeps the record in a <em>copy</em>.</li>
 * <li>An instance <em>announces</em> a cron turn to itself when its scheduler reaches
 * that time, whether it is the runner or not. When it stops, it leaves a <em>note</em> of
 * a due turn that has not begun, since its successor may be too young to know it.</li>
 * <li>An <em>omission</em> reports turns that do not run.</li>
 * </ul>
 *
 * <h2>Invariants</h2>
 * <ul>
 * <li>A job has at most one runner. No candidate can get ahead of another in the roster,
 * and a job stays in a list while its turn runs.</li>
 * <li>No turn begins twice. The runner records a turn before it calls the method, and
 * that write requires both its claim and an unchanged record. What the runner has read
 * may therefore be out of date.</li>
 * <li>Recorded turns only overlap if a method outlives its lease. A candidacy is not
 * released while a method still runs under it.</li>
 * <li>A due cron turn begins or is reported, as long as an instance with the job
 * runs.</li>
 * <li>The time of the last turn never decreases. Each instance remembers the newest
 * record that it has seen, and a runner writes it back over an older one.</li>
 * </ul>
 * {@code JobSimulationTests} checks these invariants under faults.
 *
 * <h2>Parts</h2>
 * <p>
 * {@code JobProcessor} finds the jobs, and {@code JobScheduler} learns their schedules.
 * {@code RoleJobs} decides which of them run in this instance. {@code Job} decides when,
 * and reaches the store and the scheduler only through a {@code JobHost}, which is a
 * {@code JobRunner} or the simulation. {@code StoredJobs} controls the jobs from any
 * instance. All keys belong to {@code JobFolder}.
 *
 * <h2>Threads</h2>
 * <p>
 * A turn runs on a thread of the application's scheduler, or of its {@code @Async}
 * executor, which also waits for the two writes of the record. The client's listener
 * threads follow the keys, update the lists and check for due turns. They may block on
 * the store, but never wait for a turn or for the scheduler. The decisions of a
 * {@code Job} hold its monitor, also while they wait for the store. The end of a turn,
 * the meters and the claim do not take that monitor. The thread that closes the
 * application writes the notes.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.job;

import org.jspecify.annotations.NullMarked;
