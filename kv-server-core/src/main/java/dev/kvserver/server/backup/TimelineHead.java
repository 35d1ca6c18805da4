package dev.kvserver.server.backup;

import java.time.Duration;

import dev.kvserver.api.KvSpi;

/**
 * The end of a timeline that no other timeline continues. The server or cluster with that
 * history owns the location.
 *
 * @param name the name of the timeline
 * @param history the writes of its owner
 * @param sequence a number that changes whenever the owner writes
 * @param responseTime the time within which a living owner writes after a
 * {@linkplain KvBackup#probe probe}; zero if it has stopped in order
 * @param damaged whether its manifest is lost. No server contains the history then
 */
@KvSpi
public record TimelineHead(String name, EpochHistory history, long sequence, Duration responseTime, boolean damaged) {
}
