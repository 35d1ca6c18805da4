package dev.kvserver.server.internal.shared.report;

/**
 * The release of KV Server that an instance runs.
 *
 * @param version its Maven version, which is not the version of etcd that clients see
 * @param minLevel the lowest format level that it reads and writes
 * @param targetLevel the level that it activates when all members are ready for it; at
 * most its {@code maxFormatLevel}
 * @param maxLevel the highest format level that it reads and writes
 */
public record KvBuild(String version, int minLevel, int targetLevel, int maxLevel) {
}
