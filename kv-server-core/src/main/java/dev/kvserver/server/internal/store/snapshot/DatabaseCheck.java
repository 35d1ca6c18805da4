package dev.kvserver.server.internal.store.snapshot;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.DeclarationNotes;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.leasepb.Lease;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

/**
 * Checks and counts all entries of a database before it is imported.
 */
final class DatabaseCheck {

	private static final int REVISION_BYTES = 17;

	/** The minor version of the newest supported format. */
	private static final int MAX_MINOR = 7;

	private final Path file;

	private long entries;

	private long users;

	private long leases;

	private long revision;

	private long consistentIndex;

	private int voters;

	/** The members as JSON, by their ids in hexadecimal. */
	private final Map<String, String> members = new TreeMap<>();

	DatabaseCheck(Path file) {
		this.file = file;
	}

	/** The number of all entries, including those that are not imported. */
	long entries() {
		return this.entries;
	}

	/** The revision of the last change, or 0 if there is none. */
	long revision() {
		return this.revision;
	}

	/** The index of the last entry of etcd's log that the database contains. */
	long consistentIndex() {
		return this.consistentIndex;
	}

	/** The number of members with a vote. */
	int voters() {
		return this.voters;
	}

	/**
	 * Whether etcd has applied nothing but the entries that add several members, as after
	 * {@code etcdutl snapshot restore}. A member that has run would have published its
	 * client URLs.
	 */
	boolean belongsToRestoredCluster() {
		return this.voters > 1 && this.consistentIndex == this.members.size()
				&& this.members.values().stream().noneMatch((member) -> member.contains("\"clientURLs\""));
	}

	/** The members with their ids and peer URLs. */
	List<Member> members() {
		return this.members.entrySet().stream().map((member) -> member(member.getKey(), member.getValue())).toList();
	}

	private Member member(String id, String json) {
		try {
			Struct.Builder fields = Struct.newBuilder();
			JsonFormat.parser().merge(json, fields);
			Member.Builder member = Member.newBuilder().setID(Long.parseUnsignedLong(id, 16));
			fields.getFieldsOrThrow("peerURLs")
				.getListValue()
				.getValuesList()
				.forEach((url) -> member.addPeerURLs(url.getStringValue()));
			return member.build();
		}
		catch (InvalidProtocolBufferException | IllegalArgumentException ex) {
			throw new RestoreException("%s cannot be restored: its member %s is invalid".formatted(this.file, id), ex);
		}
	}

	/** Describes the content for the log. */
	String summary() {
		return "revision " + Math.max(1, this.revision) + ", " + this.leases + " leases, " + this.users + " users";
	}

	void entry(DatabaseBucket bucket, byte[] key, byte[] value) {
		this.entries++;
		if (!isValid(bucket, key, value)) {
			throw refusal(this.file, "in bucket '%s', the entry at key %s is invalid".formatted(bucket.text(),
					HexFormat.of().formatHex(key)));
		}
		this.leases += (bucket == DatabaseBucket.LEASE) ? 1 : 0;
		this.users += (bucket == DatabaseBucket.AUTH_USERS) ? 1 : 0;
		if (bucket == DatabaseBucket.MEMBERS) {
			this.members.put(text(key), text(value));
			this.voters += text(value).contains("\"isLearner\":true") ? 0 : 1;
		}
	}

	private boolean isValid(DatabaseBucket bucket, byte[] key, byte[] value) {
		try {
			return switch (bucket) {
				case KEY -> isKeyValue(key, value);
				case LEASE -> isLease(key, Lease.parseFrom(value).getID());
				case ALARM -> AlarmMember.parseFrom(key).isInitialized();
				case AUTH_USERS -> User.parseFrom(value).isInitialized();
				case AUTH_ROLES -> Role.parseFrom(value).isInitialized();
				case AUTH -> isValidAuthEntry(text(key), value);
				case META -> isMeta(text(key), value);
				case CLUSTER, MEMBERS, MEMBERS_REMOVED -> true;
			};
		}
		catch (InvalidProtocolBufferException ex) {
			return false;
		}
	}

	/** A restore with {@code --bump-revision} creates an entry with an empty value. */
	private boolean isKeyValue(byte[] key, byte[] value) throws InvalidProtocolBufferException {
		if (!isRevision(key)) {
			return false;
		}
		ByteBuffer revisionKey = ByteBuffer.wrap(key);
		long main = revisionKey.getLong(0);
		long sub = revisionKey.getLong(9);
		boolean tombstone = key.length > REVISION_BYTES;
		if (main < 1 || sub < 0 || sub > Integer.MAX_VALUE) {
			return false;
		}
		this.revision = main;
		KeyValue stored = KeyValue.parseFrom(value);
		return tombstone || value.length == 0 || stored.getModRevision() == main;
	}

	static boolean isRevision(byte[] key) {
		boolean length = key.length == REVISION_BYTES
				|| (key.length == REVISION_BYTES + 1 && key[REVISION_BYTES] == 't');
		return length && key[Long.BYTES] == '_';
	}

	private static boolean isLease(byte[] key, long id) {
		return id != 0 && key.length == Long.BYTES && ByteBuffer.wrap(key).getLong() == id;
	}

	private static boolean isValidAuthEntry(String name, byte[] value) throws InvalidProtocolBufferException {
		return switch (name) {
			case "authEnabled" -> value.length == 1;
			case "authRevision" -> value.length == Long.BYTES;
			case "kvserverDeclarations" -> DeclarationNotes.parseFrom(value).isInitialized();
			default -> true;
		};
	}

	private boolean isMeta(String name, byte[] value) {
		if (name.equals(MetaNames.STORAGE_VERSION)) {
			requireSupported(text(value));
		}
		if (name.equals(MetaNames.CONSISTENT_INDEX) && value.length == Long.BYTES) {
			this.consistentIndex = ByteBuffer.wrap(value).getLong();
		}
		return switch (name) {
			case MetaNames.SCHEDULED_COMPACT_REV, MetaNames.FINISHED_COMPACT_REV -> isRevision(value);
			case MetaNames.REPLACED -> isValidEpochHistory(text(value));
			default -> true;
		};
	}

	private static boolean isValidEpochHistory(String text) {
		try {
			EpochHistory.decode(text);
			return true;
		}
		catch (IllegalArgumentException ex) {
			return false;
		}
	}

	private void requireSupported(String version) {
		if (!version.matches("3\\.[0-" + MAX_MINOR + "]\\.\\d+")) {
			throw refusal(this.file, "it has the format of etcd %s, but only those up to 3.%d are supported"
				.formatted(version, MAX_MINOR));
		}
	}

	static RestoreException refusal(Path file, String reason) {
		return new RestoreException(file + " cannot be restored: " + reason, null);
	}

	private static String text(byte[] bytes) {
		return new String(bytes, StandardCharsets.ISO_8859_1);
	}

}
