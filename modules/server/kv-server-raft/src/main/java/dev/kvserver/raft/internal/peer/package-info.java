/**
 * The communication between members: gRPC streams between their peer URLs.
 * <p>
 * SOFAJRaft knows members by their ids ({@code MemberNames}). Their peer URLs are in the
 * state and are looked up for each connection, so addresses can change at any time.
 * <p>
 * The transport is gRPC between the peer ports. A member has one call for entries, one
 * for heartbeats and votes, and one for proposals ({@code StreamType}), each on a socket
 * of its own, so that none of them waits for another.
 * <p>
 * If a member cannot connect, or that takes long, it also asks the other one to call
 * back, over a connection that it has accepted from it ({@code CallAttempt},
 * {@code InboundConnections}). The first call that is open is used, for a stream or for a
 * snapshot. The member that calls back ({@code ReverseConnection}) checks the other one
 * as its peer port would.
 * <p>
 * Members send each other probes four times a second. They detect broken connections, and
 * measure the round trip, by which timeouts and the number of messages in flight grow.
 * The time to connect and to respond doubles whenever it was too short
 * ({@code PeerTimeout}).
 * <p>
 * The thread that has a small message writes it to the socket ({@code PeerSocket}), since
 * waking up another thread takes longer. Channels of grpc-java cannot do that.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.peer;

import org.jspecify.annotations.NullMarked;
