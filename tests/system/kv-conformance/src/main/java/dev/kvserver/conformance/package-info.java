/**
 * Cases that run on real etcd and on this server, to compare the responses.
 */
@NullMarked
package dev.kvserver.conformance;

import org.jspecify.annotations.NullMarked;
