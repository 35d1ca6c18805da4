/**
 * Keeps a server running: replaces an engine that has failed, and reports whether the
 * server is live.
 * <p>
 * Start reading at {@code CurrentEngine} and {@code Supervisor}.
 * <p>
 * Objects of the application ({@code KvServer}, its {@code KvStore},
 * {@code KvTestControls}, {@code ServiceDefinitions}) look up the current engine for each
 * call, and reject calls while there is none. In-memory data belongs to the server
 * ({@code DataOpener}), so the next engine continues with it.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.supervision;

import org.jspecify.annotations.NullMarked;
