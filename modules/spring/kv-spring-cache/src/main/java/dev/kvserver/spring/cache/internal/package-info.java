/**
 * Internal: the implementation of the caches, which may change in every release.
 *
 * <h2>Overview</h2>
 * <p>
 * Each instance keeps its entries in its own heap, so that a hit is a lookup in Caffeine
 * and a look at the clock. To change an entry, an instance writes a short text to one key
 * in the store. All instances watch that key, and drop the entry. A shared cache also
 * writes its values to the store, in the same transaction as that text.
 * <p>
 * The difficulty is that a value is read from the application's database long before it
 * reaches the cache, and that its row can change in between. The cache therefore notes a
 * point before each read, and only accepts the value if its key has not changed since
 * then. When in doubt, it stores nothing: a miss costs one load, whereas a wrong entry
 * stays until it expires.
 *
 * <h2>Parts</h2>
 * <p>
 * Each of these packages only uses those that follow it:
 * <ol>
 * <li>The public package has the manager, and connects it with Spring's beans.</li>
 * <li>{@code view} implements Spring's {@code Cache}.</li>
 * <li>{@code transaction} holds values back until their transaction is committed.</li>
 * <li>{@code store} loads missing values and sends changes.</li>
 * <li>{@code local} has the entries, and receives the changes of all instances.</li>
 * <li>{@code entry} converts keys and values.</li>
 * <li>{@code call} knows the running method, and whether its thread may block.</li>
 * </ol>
 *
 * <h2>Words</h2>
 * <ul>
 * <li>The <em>copy</em> of a cache consists of its entries in one instance.</li>
 * <li>A <em>load</em> stores the value that a method has computed after a miss. A
 * <em>change</em> is an eviction, or the put of a new value. Only changes are
 * <em>announced</em> to the other instances, which would otherwise keep evicting each
 * other's loads.</li>
 * <li>A <em>view</em> is the {@code Cache} for one operation in one call of a method.
 * Spring calls {@code put} for loads and changes alike, and the view tells them
 * apart.</li>
 * <li>The <em>feed</em> is the watch that delivers the announcements. An <em>epoch</em>
 * lasts as long as one stream of that watch, and a <em>position</em> is a revision of the
 * store within an epoch.</li>
 * <li>A <em>check</em> reads the announcements' key, and waits until the feed has
 * delivered that revision. It <em>confirms</em> the copies as of the time at which it was
 * sent.</li>
 * <li>A <em>miss</em> records the position of a lookup that has found nothing. In a
 * shared cache, it also creates a <em>marker</em> in the store, which an eviction
 * deletes.</li>
 * <li>The <em>author</em> of a change is the thread or transaction that has made it. The
 * <em>condition</em> of a put requires that no other author has changed its key.</li>
 * <li>A key is <em>local</em> if it has no text by which other instances can recognize
 * it.</li>
 * <li>A key is <em>blocked</em> while this instance's change of it is in flight, and
 * <em>lost</em> if that change has failed.</li>
 * <li>A transaction <em>keeps</em> its values to itself, and <em>publishes</em> them
 * after its commit. It <em>holds</em> the mutable objects that a cache has handed out to
 * it.</li>
 * </ul>
 *
 * <h2>Invariants</h2>
 * <ol>
 * <li>An entry is only returned while its epoch lasts, and while the last confirmation is
 * no older than {@code max-staleness}. A silent watch proves nothing.</li>
 * <li>Entries and revisions never outlive their epoch, since the next server may have
 * another history.</li>
 * <li>A loaded value is only stored if its key has not changed since the oldest rows that
 * its loader could have read. Those date from the miss, or from the beginning of the
 * transaction or of the {@code open-in-view} request.</li>
 * <li>The old entry of a blocked or lost key is never returned, so an instance sees its
 * own changes at once.</li>
 * <li>A failed put is never repeated, since it could overwrite a newer value. The key is
 * evicted instead, which is safe to repeat until it succeeds.</li>
 * <li>A put whose condition is not met becomes an eviction, since two writers can reach
 * the cache in another order than the database.</li>
 * <li>A transaction evicts each key that it changes at once, and again when it ends.
 * Other callers only see what a writing transaction puts or loads after its commit,
 * except for a {@code putIfAbsent} in a shared cache. A rollback also drops the objects
 * that it holds.</li>
 * <li>Nothing in the store names a class of these packages. The texts of keys and
 * announcements are a format that the previous release must understand.</li>
 * </ol>
 * <p>
 * {@code GeneratedProgramsTests} checks the rules for transactions with random programs.
 * The database judges whether a value is stale, and Caffeine whether an entry is missing.
 *
 * <h2>Threads</h2>
 * <ul>
 * <li>The caller's thread runs lookups and loaders, and a hit takes no lock. The
 * {@code store} package only returns futures, and the view decides whether to wait for
 * them. A thread also waits for the feed if it needs a position while there is no epoch,
 * and when it has acquired a lock.</li>
 * <li>An event loop never waits. It hands its requests to the {@code kv-cache-sender}
 * threads, and its method continues on Reactor's {@code parallel} scheduler if Reactor is
 * present.</li>
 * <li>The threads that deliver the watch's events and the store's responses update the
 * copies. A copy and the feed each guard their own state with their monitor.</li>
 * <li>The client's timer repeats failed evictions, and starts checks for callers that
 * cannot wait for one. It must not block.</li>
 * <li>The state of a transaction is bound to its thread. The parts that an asynchronous
 * method can reach from another thread are synchronized.</li>
 * </ul>
 */
@NullMarked
package dev.kvserver.spring.cache.internal;

import org.jspecify.annotations.NullMarked;
