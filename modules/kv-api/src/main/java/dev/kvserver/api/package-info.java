/**
 * Public: the contract that the server, its clients and applications share: the store,
 * the errors of etcd and the source of time.
 */
@NullMarked
package dev.kvserver.api;

import org.jspecify.annotations.NullMarked;
