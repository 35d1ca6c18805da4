/**
 * Public: the contract shared by the server, its clients and applications. It consists of
 * the store, etcd's errors and the clock.
 */
@NullMarked
package dev.kvserver.api;

import org.jspecify.annotations.NullMarked;
