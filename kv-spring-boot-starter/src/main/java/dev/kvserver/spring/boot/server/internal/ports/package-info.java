/**
 * Internal: the ports at which clients reach the store, whichever server opens them.
 * {@code ServedAddresses} lists them for the log, the Actuator and the list of members.
 * {@code ProtectionCheck} compares the protection of each port with the client port's.
 */
@NullMarked
package dev.kvserver.spring.boot.server.internal.ports;

import org.jspecify.annotations.NullMarked;
