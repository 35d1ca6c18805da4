/**
 * Unmodified etcd clients with a real etcd and with the sample application, which is
 * started as in the README.
 */
@NullMarked
package dev.kvserver.conformance.clients;

import org.jspecify.annotations.NullMarked;
