/**
 * The Auth service, and the authentication and authorization of all calls.
 * <p>
 * Start reading at {@code AuthService} and {@code Authorizer}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.auth;

import org.jspecify.annotations.NullMarked;
