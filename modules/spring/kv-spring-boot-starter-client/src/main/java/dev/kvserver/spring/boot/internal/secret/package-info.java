/**
 * Internal: finds the secrets for encrypted values, and checks that all instances share
 * them.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.secret;

import org.jspecify.annotations.NullMarked;
