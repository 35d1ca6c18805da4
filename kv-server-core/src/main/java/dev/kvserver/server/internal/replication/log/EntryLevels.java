package dev.kvserver.server.internal.replication.log;

import java.util.List;
import java.util.function.Predicate;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.proto.UnknownFields;

/**
 * The format level that each kind of log entry, and each of their fields, needs. An entry
 * above the active level cannot be proposed, since some members would misread it.
 *
 * @param additions all that the first level does not have
 */
public record EntryLevels(List<Addition> additions) {

	/** Add each new field and enum value here, see docs/contribute/formats.md. */
	public static final EntryLevels CURRENT = new EntryLevels(List.of());

	/** Whether this build knows the kind of an entry. */
	public static boolean isKnown(InternalRaftRequest entry) {
		return UnknownFields.hasNone(entry);
	}

	/** Whether an entry may be proposed while a level is active. */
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
	 * @param usedBy whether an entry has it, also within a transaction
	 */
	public record Addition(String name, int level, Predicate<InternalRaftRequest> usedBy) {
	}

}
