package dev.kvserver.raft.peer;

/**
 * The streams of a connection. Messages of one lane arrive in order and do not wait for
 * those of other lanes, so heartbeats are not delayed by large entries.
 */
enum Lane {

	ENTRIES, CONTROL, PROPOSALS

}
