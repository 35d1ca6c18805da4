/**
 * The jar of kv-server-raft in an application with its own SOFAJRaft and Disruptor 4.
 */
@NullMarked
package dev.kvserver.ownjraft;

import org.jspecify.annotations.NullMarked;
