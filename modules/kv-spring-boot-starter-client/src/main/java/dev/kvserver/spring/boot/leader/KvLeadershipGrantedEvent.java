package dev.kvserver.spring.boot.leader;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Published when this instance becomes the leader of a role. Listeners are called on a
 * thread of the client and should return quickly. If one of them throws anything, the
 * instance {@link KvLeadership#stepDownAfterFailure gives up} the leadership.
 *
 * @param role the role
 * @param leadership the leadership, with a token that is greater than those of all
 * previous leaders
 */
public record KvLeadershipGrantedEvent(String role, KvOwnership leadership) {

}
