package dev.kvserver.server.internal.shared.backup;

import java.nio.file.Path;

import dev.kvserver.api.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The configured identity of the server or cluster that owns the backups.
 *
 * @param clusterId the id that a new cluster with these options gets
 * @param token the token of the cluster
 * @param name the name of this server
 * @param single whether this is a single server and not a member of a cluster
 * @param workDirectory a directory for temporary files that only this server uses, and
 * that may not exist yet; {@code null} for data in memory
 * @param clock the source of time
 */
public record BackupOwner(long clusterId, String token, String name, boolean single, @Nullable Path workDirectory,
		Clock clock) {

}
