package dev.kvserver.server.backup;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvSpi;

/**
 * The server or cluster to which backups belong, as it is configured.
 *
 * @param clusterId the id that a new cluster with these options gets
 * @param token the token of the cluster
 * @param name the name of this server
 * @param single whether this is a single server and not a member of a cluster
 * @param workDirectory a directory for temporary files that only this server uses, and
 * that may not exist yet; {@code null} for data in memory
 * @param clock the source of time
 */
@KvSpi
public record BackupOwner(long clusterId, String token, String name, boolean single, @Nullable Path workDirectory,
		Clock clock) {

}
