/**
 * Internal: reads and watches, which features use through {@code StoreReader} and
 * {@code StoreWatcher}.
 * <p>
 * A watch ({@code ResumingWatch}) knows the next revision to deliver and continues there
 * when its stream ends. With initial values, or if it continues an earlier read, it also
 * remembers the existing keys ({@code DeliveredKeys}), to detect after a reconnect
 * whether the server has the same history, and which keys were deleted while it was
 * disconnected. If the listener is slow, the client stops reading from the stream. Each
 * watch has its own serial executor. If the application's executor rejects a task, it is
 * submitted again ({@code ListenerExecutor}). {@code KvMirror} is a copy of the watched
 * keys. If a listener accepts partial revisions, the watch counts the delivered events of
 * the current one, and skips them after a reconnect. For other listeners it joins the
 * fragments, whose events share the keys of {@code DeliveredKeys}.
 * <p>
 * Ranges of unknown size are read by {@code PagedRead}, and {@code InitialValues} builds
 * on it. All data that has to be in memory at once is checked against {@code HeapLimit}.
 */
@NullMarked
package dev.kvserver.client.internal.read;

import org.jspecify.annotations.NullMarked;
