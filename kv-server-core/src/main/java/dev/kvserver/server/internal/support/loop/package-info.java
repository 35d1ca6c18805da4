/**
 * Threads that repeatedly process the work of an
 * {@link dev.kvserver.server.internal.support.loop.Agent}.
 * <p>
 * Start reading at {@code Scheduler} and {@code Agent}.
 * <p>
 * The {@code Scheduler} of an engine runs all non-blocking periodic work on a single
 * thread. A blocking agent has a thread only while it has work, and the idle threads of
 * pools end after ten seconds ({@code DaemonThreads}). The remaining threads serve
 * requests or connections, poll something that can block, or are watchdogs, which must
 * not depend on the threads that they monitor. Only the number of event loops grows with
 * the number of CPU cores. {@code IdleThreadsTests} lists the threads that a member
 * keeps.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.loop;

import org.jspecify.annotations.NullMarked;
