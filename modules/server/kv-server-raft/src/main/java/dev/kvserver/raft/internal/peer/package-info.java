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
 * If connecting fails or is slow, a member also asks the other member to call back, over
 * an existing inbound connection from that member ({@code CallAttempt}, {@code
 * InboundConnections}). The call that opens first is used, for a stream or for a
 * snapshot. The member that calls back ({@code ReverseConnection}) checks the other one
 * as its peer port would.
 * <p>
 * Members send each other probes four times a second. The probes detect broken
 * connections and measure the round-trip time. Timeouts and the number of in-flight
 * messages grow with that time. The timeout for connecting and responding doubles
 * whenever it was too short ({@code PeerTimeout}).
 * <p>
 * A small message is written to the socket by the thread that sends it ({@code
 * PeerSocket}), since waking up another thread takes longer. Channels of grpc-java cannot
 * do that.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.peer;

import org.jspecify.annotations.NullMarked;
