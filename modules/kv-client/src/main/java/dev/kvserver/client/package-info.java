/**
 * The client: a store over gRPC, and a client for applications on top of any store.
 */
@NullMarked
package dev.kvserver.client;

import org.jspecify.annotations.NullMarked;
