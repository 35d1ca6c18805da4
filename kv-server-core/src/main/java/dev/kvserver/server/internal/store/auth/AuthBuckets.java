package dev.kvserver.server.internal.store.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.DeclarationNote;
import dev.kvserver.proto.etcdserverpb.DeclarationNotes;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Reads and writes users, roles and the two auth settings. The format is the same as in
 * etcd's database (docs/contribute/formats.md), so a snapshot copies the bytes unchanged.
 */
final class AuthBuckets {

	private static final byte[] ENABLED = "authEnabled".getBytes(StandardCharsets.UTF_8);

	private static final byte[] REVISION = "authRevision".getBytes(StandardCharsets.UTF_8);

	/**
	 * This key is specific to this server. etcd ignores it, but keeps it in its database
	 * and snapshots.
	 */
	private static final byte[] NOTES = "kvserverDeclarations".getBytes(StandardCharsets.UTF_8);

	private AuthBuckets() {
	}

	static AuthState load(Storage storage) {
		List<Role> roles = read(storage, Bucket.AUTH_ROLES, Role.parser(), "authRoles bucket: an entry is not a role");
		List<User> users = read(storage, Bucket.AUTH_USERS, User.parser(), "authUsers bucket: an entry is not a user");
		byte[] revision = storage.get(Bucket.AUTH, REVISION);
		byte[] enabled = storage.get(Bucket.AUTH, ENABLED);
		return AuthState
			.of(enabled != null && enabled.length == 1 && enabled[0] == 1,
					(revision != null) ? ByteBuffer.wrap(revision).getLong() : AuthState.EMPTY.revision(), users, roles)
			.withNotes(readNotes(storage));
	}

	private static List<DeclarationNote> readNotes(Storage storage) {
		byte[] stored = storage.get(Bucket.AUTH, NOTES);
		try {
			return (stored != null) ? DeclarationNotes.parseFrom(stored).getNotesList() : List.of();
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("auth bucket: the notes about declared users are invalid", ex);
		}
	}

	private static <T> List<T> read(Storage storage, Bucket bucket, Parser<T> parser, String problem) {
		List<T> values = new ArrayList<>();
		try (Storage.Scan scan = storage.scan(bucket, new byte[0], null)) {
			while (scan.next()) {
				values.add(parser.parseFrom(scan.value()));
			}
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException(problem, ex);
		}
		return values;
	}

	static void putNotes(WriteBatch batch, Map<String, ByteString> notes) {
		DeclarationNotes.Builder stored = DeclarationNotes.newBuilder();
		notes.forEach((name, value) -> stored.addNotes(DeclarationNote.newBuilder().setName(name).setValue(value)));
		batch.put(Bucket.AUTH, NOTES, stored.build().toByteArray());
	}

	static void putEnabled(WriteBatch batch, boolean enabled) {
		batch.put(Bucket.AUTH, ENABLED, new byte[] { (byte) (enabled ? 1 : 0) });
	}

	static void putRevision(WriteBatch batch, long revision) {
		batch.put(Bucket.AUTH, REVISION, ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
	}

	static void put(WriteBatch batch, User user) {
		batch.put(Bucket.AUTH_USERS, user.getName().toByteArray(), user.toByteArray());
	}

	static void deleteUser(WriteBatch batch, String name) {
		batch.delete(Bucket.AUTH_USERS, NameOrder.bytes(name));
	}

	static void put(WriteBatch batch, Role role) {
		batch.put(Bucket.AUTH_ROLES, role.getName().toByteArray(), role.toByteArray());
	}

	static void deleteRole(WriteBatch batch, String name) {
		batch.delete(Bucket.AUTH_ROLES, NameOrder.bytes(name));
	}

}
