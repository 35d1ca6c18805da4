/**
 * Users, roles, tokens and range permissions.
 * <p>
 * Start reading at {@code AuthStore}, {@code AuthState} and {@code TokenProvider}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.auth;

import org.jspecify.annotations.NullMarked;
