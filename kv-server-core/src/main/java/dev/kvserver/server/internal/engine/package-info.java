/**
 * Connects the parts of a server. An {@link dev.kvserver.server.internal.engine.Engine}
 * is everything between the ports and the disk. The packages below this one start, serve
 * and supervise it. A {@code LogProvider} opens its data and its consensus.
 * <p>
 * Each part has its own counters ({@code MvccStore.metrics()},
 * {@code LogLoop.metrics()}), which {@code EngineMetrics} combines. Updating a counter
 * neither takes a lock nor allocates memory. The starter's meters read the same counters;
 * {@code KvMeter} lists them, and a test fails if a metric is missing there.
 * <p>
 * A member turns its {@code AuthDeclaration} into the requests that a client would send,
 * and proposes one at a time ({@code DeclarationSteps}, {@code DeclaredAuth}). Each step
 * only depends on the current state, so a crash or another member's step needs no special
 * care. A single server takes all steps while its engine is opened, and a member of a
 * cluster before its {@code StartGate} opens. A server without a declaration changes
 * nothing until it serves clients. This matters for the configuration import, which opens
 * a server without a declaration because profile-specific files are read later.
 * <p>
 * Each member records a hash of its declaration, and only changes users while a majority
 * of the recorded hashes match its own.
 * <p>
 * {@code OfflineSnapshot} saves data that no server uses. It copies the files
 * ({@code OfflineFiles}), and applies the log to the copied state without an engine, so
 * it also works for a member that was removed.
 * <p>
 * A recovery is an entry of the log ({@code RecoveryRequest}). It raises the revision,
 * compacts, and lists the histories whose loss was accepted. The cluster then counts as
 * containing these histories, so their members and timelines need no special handling. A
 * snapshot file that was restored from backups carries the same list. A recovery that
 * gives up nothing keeps the history, see {@code CompactionMarks}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine;

import org.jspecify.annotations.NullMarked;
