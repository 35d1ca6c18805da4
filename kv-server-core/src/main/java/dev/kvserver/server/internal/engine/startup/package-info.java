/**
 * Opens the data of an engine, and restores it from a snapshot.
 * <p>
 * Start reading at {@code ConfiguredStart}, {@code DataOpener} and
 * {@code DirectoryOpener}.
 * <p>
 * Each engine passes {@code StartAdmission}, a pure function of its history and the
 * location, before its {@code StartGate} opens. {@code StartCheck} runs it after the
 * member has caught up, since the files of a follower can lack committed writes.
 * <p>
 * Receiving a snapshot from the leader stops the engine with a {@code
 * NewerSnapshotException}. The next engine verifies all checksums and opens the new
 * database.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.startup;

import org.jspecify.annotations.NullMarked;
