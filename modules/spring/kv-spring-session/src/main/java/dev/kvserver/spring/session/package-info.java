/**
 * Public: repositories of Spring Session that keep HTTP sessions in the store.
 * <p>
 * The rest of this note is for those who change the package.
 *
 * <h2>The parts</h2>
 *
 * {@code SessionStore} reads and writes sessions for the servlet repository and for the
 * reactive one, so start reading there. It hands out a {@code KvSession}, which is one
 * request's copy, and records what that request has changed. In a servlet application,
 * {@code KvSessionFilter} replaces Spring Session's filter, {@code RequestSession}
 * follows a request through its dispatches, and {@code KvHttpSession} gives the
 * application the behavior of Tomcat. {@code SessionLifecycle} runs the background work:
 * {@code SessionCleanup} deletes sessions, {@code SessionEvents} publishes their events,
 * and {@code SessionCounts} counts them.
 *
 * <h2>The words</h2>
 *
 * <ul>
 * <li>The <em>data key</em> holds a session's attributes. The small <em>access key</em>
 * holds what is needed to expire or evict the session, and is all that a request without
 * changes writes. {@code SessionKeys} lists all keys.</li>
 * <li>The <em>allowance</em> is the time by which a stored access lies ahead of the real
 * one. Requests within the allowance have nothing to write.</li>
 * <li>A session <em>expires</em> after its timeout. It is <em>evicted</em> earlier if the
 * sessions have filled their budget.</li>
 * <li>The watch for events only receives deletions. A new session is therefore
 * <em>announced</em> by writing a copy of it, and deleting that copy.</li>
 * <li>A request that calls the listeners itself <em>claims</em> the event, so that its
 * instance does not call them again when the watch delivers it.</li>
 * <li>An {@code HttpSession} is <em>owned</em> while a request will save it, and
 * <em>kept</em> if the application holds on to it afterwards. The listener for an event
 * from the store gets a <em>copy</em>, whose changes are dropped.</li>
 * </ul>
 *
 * <h2>The invariants</h2>
 *
 * <ol>
 * <li>Each save is conditional on the version that it is based on. After a conflict, only
 * the request's own changes are applied to the newer version, so concurrent requests keep
 * their changes to different attributes.</li>
 * <li>A save never revives a session that has ended or has received a new id.</li>
 * <li>A session never expires early. Its stored access is never earlier than the real
 * one, and the cleanup does not delete a session that was written since it was read.</li>
 * <li>All keys of a session share a lease that outlasts the session. The server thus
 * removes them even if no instance runs.</li>
 * <li>The access key contains a digest of the data, and both are encrypted. Somebody who
 * can write to the store therefore cannot combine old attributes with a recent access.
 * Keys only contain hashes of ids, since keys appear in logs.</li>
 * <li>Deleting both keys in one revision means an expiry or an eviction, and deleting the
 * data key first means a logout. Instances of other releases rely on this, too.</li>
 * <li>The listeners of an instance hear the beginning and the end of a session at most
 * once each. After the end, they hear that each attribute was removed.</li>
 * </ol>
 *
 * <h2>The threads</h2>
 *
 * The package starts no thread of its own. {@code SessionStore} never blocks, and its
 * futures can complete on threads of the client, which must not block either. The servlet
 * repository waits for these futures on the request's thread. An asynchronous request can
 * use its session from several threads, so {@code KvSession} and {@code RequestSession}
 * are thread-safe. The client's timer starts each cleanup, which decrypts its pages on
 * another thread. A servlet listener runs on the request's thread if that request has
 * caused the event, and otherwise on the thread that delivers the watch, as Spring
 * Session's events always do.
 */
@NullMarked
package dev.kvserver.spring.session;

import org.jspecify.annotations.NullMarked;
