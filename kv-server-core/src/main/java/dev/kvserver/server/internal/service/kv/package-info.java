/**
 * The KV service, which validates, admits and samples reads and writes.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.kv;

import org.jspecify.annotations.NullMarked;
