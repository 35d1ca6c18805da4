package dev.kvserver.server.internal.shared.report;

import java.util.Map;

/**
 * The progress of an upgrade. Immutable.
 *
 * @param level the active format level, from 1; 0 if it is not known
 * @param build the release of this instance
 * @param members the releases of the members by their ids, including this one. Members
 * that are not connected are missing
 */
public record KvFormatStatus(int level, KvBuild build, Map<Long, KvBuild> members) {

}
