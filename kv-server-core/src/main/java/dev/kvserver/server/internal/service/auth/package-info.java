/**
 * The Auth service, and the authentication and authorization of all calls.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.auth;

import org.jspecify.annotations.NullMarked;
