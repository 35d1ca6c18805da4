/**
 * Internal: starts and stops the server with the application.
 * <p>
 * The starter opens the port before the first bean of the application is created, so that
 * beans can connect to it. While the application context is prepared, a background thread
 * loads the classes that the server needs ({@code ServerPreloading}).
 */
@NullMarked
package dev.kvserver.spring.boot.server.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
