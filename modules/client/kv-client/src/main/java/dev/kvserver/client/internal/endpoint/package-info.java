/**
 * Internal: the addresses of servers, and the settings of gRPC for connections to them.
 */
@NullMarked
package dev.kvserver.client.internal.endpoint;

import org.jspecify.annotations.NullMarked;
