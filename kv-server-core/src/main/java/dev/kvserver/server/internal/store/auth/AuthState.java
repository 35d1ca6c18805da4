package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.DeclarationNote;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Users, roles and whether auth is enabled, at one auth revision. Immutable, so that all
 * checks of a request use the same state.
 * <p>
 * Each check either returns or throws the error for the client (etcd-contract section
 * 2.13). All checks pass while auth is disabled.
 */
public final class AuthState {

	private static final int MAX_NAME_BYTES = 32_768;

	/** The memory for a user, a role, a grant or a permission, without names and keys. */
	private static final long ELEMENT_BYTES = 320;

	/**
	 * How many copies of a permission's key can be in memory. The key is also a boundary
	 * of two intervals, and changing the role rebuilds those intervals and encodes the
	 * role for storage and backups.
	 */
	private static final long COPIES = 8;

	/** The user and the role with all permissions. */
	static final String ROOT = "root";

	static final AuthState EMPTY = new AuthState(false, 1, Map.of(), Map.of(), Map.of());

	private final boolean enabled;

	private final long revision;

	private final Map<String, ResolvedUser> users;

	private final Map<String, ResolvedRole> roles;

	private final Map<String, ByteString> notes;

	private AuthState(boolean enabled, long revision, Map<String, ResolvedUser> users, Map<String, ResolvedRole> roles,
			Map<String, ByteString> notes) {
		this.enabled = enabled;
		this.revision = revision;
		this.users = users;
		this.roles = roles;
		this.notes = notes;
	}

	/**
	 * A user and the permissions of each of its roles. Neither has changed after the auth
	 * revision {@code sinceRevision}, which is not stored and may differ between members.
	 */
	private record ResolvedUser(User user, boolean root, List<KeyIntervals> readable, List<KeyIntervals> writable,
			long sinceRevision) {
	}

	/** A role and its permissions, which all its users share. */
	private record ResolvedRole(Role role, KeyIntervals readable, KeyIntervals writable) {
	}

	/**
	 * Whether auth is enabled.
	 * @return {@code true} if requests are checked
	 */
	public boolean enabled() {
		return this.enabled;
	}

	/**
	 * The auth revision, which each change of users and roles increases.
	 * @return the revision, at least 1
	 */
	public long revision() {
		return this.revision;
	}

	/**
	 * Checks that a caller may read a range.
	 * @param info the caller
	 * @param range the range
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY},
	 * {@code AUTH_OLD_REVISION} or {@code PERMISSION_DENIED}
	 */
	public void checkRead(AuthInfo info, KeyRange range) {
		ResolvedUser user = caller(info);
		if (user != null && !user.root && !KeyIntervals.contains(user.readable, range)) {
			throw EtcdError.PERMISSION_DENIED.exception();
		}
	}

	/** Whether a user that was identified earlier may read a range now. */
	public boolean mayRead(String name, KeyRange range) {
		ResolvedUser user = this.users.get(name);
		return !this.enabled || (user != null && (user.root || KeyIntervals.contains(user.readable, range)));
	}

	/**
	 * Checks that a caller may put or delete the keys of a range.
	 * @param info the caller
	 * @param range the range
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY},
	 * {@code AUTH_OLD_REVISION} or {@code PERMISSION_DENIED}
	 */
	public void checkWrite(AuthInfo info, KeyRange range) {
		if (!mayWrite(info, range)) {
			throw EtcdError.PERMISSION_DENIED.exception();
		}
	}

	/**
	 * Like {@link #checkWrite}, but only throws if the caller is anonymous, unknown, or
	 * has a stale auth revision.
	 */
	public boolean mayWrite(AuthInfo info, KeyRange range) {
		ResolvedUser user = caller(info);
		return user == null || user.root || KeyIntervals.contains(user.writable, range);
	}

	/**
	 * The keys that a caller may read.
	 * @param info the caller
	 * @return ascending ranges with gaps between them; one with all keys for the role
	 * {@code root}, and while auth is disabled
	 * @throws dev.kvserver.api.EtcdException as {@link #checkRead}
	 */
	public List<KeyRange> readable(AuthInfo info) {
		ResolvedUser user = caller(info);
		return (user == null || user.root) ? List.of(KeyRange.all()) : KeyIntervals.ranges(user.readable);
	}

	/**
	 * The keys that a caller may put or delete.
	 * @param info the caller
	 * @return ascending ranges with gaps between them; one with all keys for the role
	 * {@code root}, and while auth is disabled
	 * @throws dev.kvserver.api.EtcdException as {@link #checkRead}
	 */
	public List<KeyRange> writable(AuthInfo info) {
		ResolvedUser user = caller(info);
		return (user == null || user.root) ? List.of(KeyRange.all()) : KeyIntervals.ranges(user.writable);
	}

	/** The user that calls, or null while auth is disabled. */
	private @Nullable ResolvedUser caller(AuthInfo info) {
		if (!this.enabled) {
			return null;
		}
		if (info.revision() == 0) {
			throw EtcdError.USER_EMPTY.exception();
		}
		if (Long.compareUnsigned(info.revision(), this.revision) < 0) {
			throw EtcdError.AUTH_OLD_REVISION.exception();
		}
		ResolvedUser user = this.users.get(info.user());
		if (user == null) {
			throw EtcdError.PERMISSION_DENIED.exception();
		}
		return user;
	}

	/**
	 * Checks that a caller has the role {@code root}. As in etcd, the revision of its
	 * identity is not checked; see {@link JwtTokens}.
	 * @param info the caller
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY}, {@code USER_NOT_FOUND}
	 * or {@code PERMISSION_DENIED}
	 */
	public void checkAdmin(AuthInfo info) {
		if (!this.enabled) {
			return;
		}
		if (info.user().isEmpty()) {
			throw EtcdError.USER_EMPTY.exception();
		}
		ResolvedUser user = this.users.get(info.user());
		if (user == null) {
			throw EtcdError.USER_NOT_FOUND.exception();
		}
		if (!user.root) {
			throw EtcdError.PERMISSION_DENIED.exception();
		}
	}

	/**
	 * Whether {@link #checkAdmin} passes.
	 * @param info the caller
	 * @return {@code true} for an administrator, and for all callers while auth is
	 * disabled
	 */
	public boolean isAdmin(AuthInfo info) {
		if (!this.enabled) {
			return true;
		}
		ResolvedUser user = this.users.get(info.user());
		return user != null && user.root;
	}

	/**
	 * Checks that a caller is not anonymous.
	 * @param info the caller
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY}
	 */
	public void checkUser(AuthInfo info) {
		if (this.enabled && info.isAnonymous()) {
			throw EtcdError.USER_EMPTY.exception();
		}
	}

	/**
	 * Checks, after a read, that the caller's user and roles have not changed since it
	 * was identified. Unlike in etcd, changes of other users and roles do not matter.
	 * @param info the caller
	 * @throws dev.kvserver.api.EtcdException {@code AUTH_OLD_REVISION}
	 */
	public void checkUnchanged(AuthInfo info) {
		if (info.isAnonymous() || info.revision() == this.revision || info.equals(AuthInfo.EMBEDDER)) {
			return;
		}
		ResolvedUser user = this.users.get(info.user());
		if (user == null || info.revision() < user.sinceRevision || info.revision() > this.revision) {
			throw EtcdError.AUTH_OLD_REVISION.exception();
		}
	}

	/**
	 * A stored user.
	 * @param name its name
	 * @return the user, or {@code null} if there is none
	 */
	public @Nullable User user(String name) {
		ResolvedUser stored = this.users.get(name);
		return (stored != null) ? stored.user : null;
	}

	/**
	 * A stored role.
	 * @param name its name
	 * @return the role, or {@code null} if there is none
	 */
	public @Nullable Role role(String name) {
		ResolvedRole stored = this.roles.get(name);
		return (stored != null) ? stored.role : null;
	}

	/**
	 * All users.
	 * @return the names in byte order
	 */
	public List<String> userNames() {
		return sorted(this.users);
	}

	/**
	 * All roles.
	 * @return the names in byte order
	 */
	public List<String> roleNames() {
		return sorted(this.roles);
	}

	/**
	 * The memory that a part of the state needs, including the temporary memory to change
	 * it.
	 * @param elements the number of users, roles, grants and permissions
	 * @param encodedBytes their encoded size
	 * @return bytes, an estimate
	 */
	public static long heapBytes(int elements, int encodedBytes) {
		return ELEMENT_BYTES * elements + COPIES * encodedBytes;
	}

	/** Estimates the memory of all users and roles by visiting each of them. */
	long heapBytes() {
		long bytes = 0;
		for (ResolvedUser each : this.users.values()) {
			bytes += heapBytes(1 + each.user.getRolesCount(), each.user.getSerializedSize());
		}
		for (ResolvedRole each : this.roles.values()) {
			bytes += heapBytes(1 + each.role.getKeyPermissionCount(), each.role.getSerializedSize());
		}
		return bytes;
	}

	private static List<String> sorted(Map<String, ?> byName) {
		return byName.keySet().stream().sorted(NameOrder.ORDER).toList();
	}

	static AuthState of(boolean enabled, long revision, List<User> users, List<Role> roles) {
		Map<String, ResolvedRole> byName = new HashMap<>();
		roles.forEach((role) -> byName.put(role.getName().toStringUtf8(), resolve(role)));
		Map<String, ResolvedUser> resolved = new HashMap<>();
		users.forEach((user) -> resolved.put(user.getName().toStringUtf8(), resolve(user, byName, revision)));
		return new AuthState(enabled, revision, resolved, byName, Map.of());
	}

	/** The values of {@link DeclarationMetadata}, sorted by name. */
	Map<String, ByteString> notes() {
		return this.notes;
	}

	/** Sets notes, and removes those without a value. */
	AuthState withNotes(List<DeclarationNote> changed) {
		Map<String, ByteString> nextNotes = new TreeMap<>(this.notes);
		for (DeclarationNote note : changed) {
			if (note.hasValue()) {
				nextNotes.put(note.getName(), note.getValue());
			}
			else {
				nextNotes.remove(note.getName());
			}
		}
		return new AuthState(this.enabled, this.revision, this.users, this.roles, nextNotes);
	}

	AuthState withEnabled(boolean nextEnabled) {
		return new AuthState(nextEnabled, this.revision, this.users, this.roles, this.notes);
	}

	/** The auth revision that a change of this state gets. */
	long nextRevision() {
		return this.revision + 1;
	}

	AuthState withRevision(long nextRevision) {
		return new AuthState(this.enabled, nextRevision, this.users, this.roles, this.notes);
	}

	/** Adds users, or replaces those with the same name. */
	AuthState withUsers(List<User> changed) {
		Map<String, ResolvedUser> nextUsers = new HashMap<>(this.users);
		changed
			.forEach((user) -> nextUsers.put(user.getName().toStringUtf8(), resolve(user, this.roles, nextRevision())));
		return new AuthState(this.enabled, this.revision, nextUsers, this.roles, this.notes);
	}

	AuthState withoutUser(String name) {
		Map<String, ResolvedUser> nextUsers = new HashMap<>(this.users);
		nextUsers.remove(name);
		return new AuthState(this.enabled, this.revision, nextUsers, this.roles, this.notes);
	}

	AuthState withRole(Role role) {
		Map<String, ResolvedRole> nextRoles = new HashMap<>(this.roles);
		nextRoles.put(role.getName().toStringUtf8(), resolve(role));
		return withRoles(nextRoles, role.getName().toStringUtf8());
	}

	AuthState withoutRole(String name) {
		Map<String, ResolvedRole> nextRoles = new HashMap<>(this.roles);
		nextRoles.remove(name);
		return withRoles(nextRoles, name);
	}

	/** Replaces the roles, and updates the permissions of users with the changed role. */
	private AuthState withRoles(Map<String, ResolvedRole> nextRoles, String changed) {
		Map<String, ResolvedUser> nextUsers = new HashMap<>(this.users);
		nextUsers.replaceAll((name, user) -> user.user.getRolesList().contains(changed)
				? resolve(user.user, nextRoles, nextRevision()) : user);
		return new AuthState(this.enabled, this.revision, nextUsers, nextRoles, this.notes);
	}

	private static ResolvedUser resolve(User user, Map<String, ResolvedRole> roles, long sinceRevision) {
		List<KeyIntervals> readable = new ArrayList<>();
		List<KeyIntervals> writable = new ArrayList<>();
		for (String name : user.getRolesList()) {
			ResolvedRole role = roles.get(name);
			if (role != null) {
				readable.add(role.readable);
				writable.add(role.writable);
			}
		}
		return new ResolvedUser(user, user.getRolesList().contains(ROOT), readable, writable, sinceRevision);
	}

	private static ResolvedRole resolve(Role role) {
		List<KeyRange> readable = new ArrayList<>();
		List<KeyRange> writable = new ArrayList<>();
		for (Permission permission : role.getKeyPermissionList()) {
			KeyRange range = KeyRange.of(permission.getKey(), permission.getRangeEnd());
			// An unknown type grants nothing.
			Permission.Type type = permission.getPermType();
			if (type == Permission.Type.READ || type == Permission.Type.READWRITE) {
				readable.add(range);
			}
			if (type == Permission.Type.WRITE || type == Permission.Type.READWRITE) {
				writable.add(range);
			}
		}
		return new ResolvedRole(role, KeyIntervals.of(readable), KeyIntervals.of(writable));
	}

	/**
	 * Rejects a name that is too long for a snapshot, in which names are keys of etcd's
	 * database.
	 */
	static void requireStorable(String name) {
		if (ByteString.copyFromUtf8(name).size() > MAX_NAME_BYTES) {
			throw EtcdError.REQUEST_TOO_LARGE.exception();
		}
	}

}
