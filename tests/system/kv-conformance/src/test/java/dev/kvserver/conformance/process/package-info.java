/** The processes of servers under test: a real etcd and this server. */
@NullMarked
package dev.kvserver.conformance.process;

import org.jspecify.annotations.NullMarked;
