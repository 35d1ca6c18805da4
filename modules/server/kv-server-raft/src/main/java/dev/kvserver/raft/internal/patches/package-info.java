/**
 * Patches of SOFAJRaft, which replace classes that would affect the application, or do
 * not work under another name. The build makes SOFAJRaft call them when it relocates the
 * library into the jar, see docs/contribute/sofajraft.md.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.patches;

import org.jspecify.annotations.NullMarked;
