package dev.kvserver.server.internal.replication.log;

import java.util.List;
import java.util.function.Predicate;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.proto.UnknownFields;

/**
 * The format level required by each kind of log entry and by each entry field. An entry
 * that requires a higher level than the active one cannot be proposed, since some members
 * would misread the entry.
 *
 * @param additions the fields and enum values that were added after the first level
 */
public record EntryLevels(List<Addition> additions) {

	/** Add each new field and enum value here, see docs/contribute/formats.md. */
	public static final EntryLevels CURRENT = new EntryLevels(List.of());

	/** Whether this build knows the kind of an entry. */
	public static boolean isKnown(InternalRaftRequest entry) {
		return UnknownFields.hasNone(entry);
	}

	/** Whether an entry may be proposed while the given format level is active. */
	public boolean allows(InternalRaftRequest entry, int activeLevel) {
		for (int i = 0; i < this.additions.size(); i++) {
			Addition addition = this.additions.get(i);
			if (addition.level() > activeLevel && addition.usedBy().test(entry)) {
				return false;
			}
		}
		return isKnown(entry);
	}

	/**
	 * A field or an enum value that a later level has added.
	 *
	 * @param name its full name in protobuf
	 * @param level the first level that has it
	 * @param usedBy tests whether an entry uses the addition, including inside a
	 * transaction
	 */
	public record Addition(String name, int level, Predicate<InternalRaftRequest> usedBy) {
	}

}
