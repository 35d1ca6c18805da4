/**
 * Values derived from the options: the memory plan, and the members found in DNS.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.options;

import org.jspecify.annotations.NullMarked;
