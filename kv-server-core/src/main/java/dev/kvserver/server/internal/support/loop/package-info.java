/**
 * Threads that repeatedly process the work of an
 * {@link dev.kvserver.server.internal.support.loop.Agent}.
 * <p>
 * Start reading at {@code Scheduler} and {@code Agent}.
 * <p>
 * The {@code Scheduler} of an engine runs periodic work that does not block on one
 * thread. An agent that blocks only has a thread while it has work, and the idle threads
 * of pools end after ten seconds ({@code DaemonThreads}). The threads that remain serve
 * requests or connections, poll something that can block, or are watchdogs, which must
 * not depend on what they watch. Only the number of event loops grows with the cores.
 * {@code IdleThreadsTests} lists the threads that a member keeps.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.loop;

import org.jspecify.annotations.NullMarked;
