package dev.kvserver.raft.internal.peer;

/**
 * The streams of a connection. Messages of one stream arrive in order and do not wait for
 * those of other streams, so heartbeats are not delayed by large entries.
 */
enum StreamType {

	ENTRIES, CONTROL, PROPOSALS

}
