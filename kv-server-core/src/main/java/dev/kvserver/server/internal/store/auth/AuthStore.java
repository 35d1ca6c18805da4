package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.DeclarationNote;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Users, roles and tokens, and whether auth is enabled.
 * <p>
 * The apply thread changes the state entry by entry and sees its changes immediately. All
 * other threads see the {@link AuthState} that was published last, together with the data
 * of the same batch. Getting that state takes one volatile read, which is the only cost
 * while auth is disabled.
 * <p>
 * Corresponds to etcd's {@code auth/store.go}. Callers check the permission for changes.
 */
public final class AuthStore {

	private static final Comparator<Permission> KEY_ORDER = Comparator.comparing(Permission::getKey,
			ByteString.unsignedLexicographicalComparator());

	private final TokenProvider tokens;

	private final boolean required;

	private volatile AuthState published = AuthState.EMPTY;

	/** The state that will be published with the data that is becoming readable. */
	private volatile AuthState announced = AuthState.EMPTY;

	/** The state after all entries applied so far; used by the apply thread only. */
	private AuthState current = AuthState.EMPTY;

	/** Whether publishing the current batch invalidates all tokens. */
	private boolean tokensInvalid;

	private volatile long heapBytes;

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	/**
	 * Creates an empty store with auth disabled.
	 * @param tokens issues and verifies tokens
	 * @param required whether this member declares auth as enabled
	 */
	public AuthStore(TokenProvider tokens, boolean required) {
		this.tokens = tokens;
		this.required = required;
	}

	/**
	 * Reads the stored state. Called before the apply thread starts, or on it. Blocks.
	 * @param storage the storage
	 * @throws dev.kvserver.server.failure.StorageException if an entry cannot be read
	 */
	public void load(Storage storage) {
		this.current = AuthBuckets.load(storage);
		this.published = this.current;
		this.heapBytes = this.current.heapBytes();
		this.announced = this.current;
	}

	/**
	 * Adds a listener that is called on the apply thread each time a change is published.
	 * @param listener the listener; must not block
	 */
	public void onChange(Runnable listener) {
		this.listeners.add(listener);
	}

	/**
	 * Whether auth is disabled although this member declares it as enabled. Any thread.
	 */
	public boolean isMissing() {
		return this.required && !this.published.enabled();
	}

	/** The published state. Any thread. */
	public AuthState state() {
		return this.published;
	}

	/** The estimated memory of the published users and roles, in bytes. Any thread. */
	public long heapBytes() {
		return this.heapBytes;
	}

	/**
	 * Checks, after a read, that the caller's user and roles have not changed since the
	 * read was permitted. The data may be newer than the published permissions, and a
	 * value that was put after a permission was revoked must not be returned. Any thread.
	 * @param info the caller
	 * @throws dev.kvserver.api.EtcdException {@code AUTH_OLD_REVISION}
	 */
	public void checkUnchanged(AuthInfo info) {
		this.announced.checkUnchanged(info);
	}

	/**
	 * Identifies a caller by its credentials. Any thread; does not block.
	 * @param credentials the credentials
	 * @param state the state that the same request is checked with
	 * @return the caller; anonymous while auth is disabled or without credentials
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN}
	 */
	public AuthInfo identify(Credentials credentials, AuthState state) {
		if (!state.enabled()) {
			return AuthInfo.ANONYMOUS;
		}
		if (credentials.isEmbedded()) {
			return AuthInfo.EMBEDDER;
		}
		String token = credentials.token();
		if (token != null) {
			AuthInfo info = this.tokens.find(token, state);
			if (info == null) {
				throw EtcdError.INVALID_AUTH_TOKEN.exception();
			}
			return info;
		}
		String commonName = credentials.commonName();
		return (commonName != null) ? new AuthInfo(commonName, state.revision()) : AuthInfo.ANONYMOUS;
	}

	/** The provider that issues and verifies tokens. */
	public TokenProvider tokens() {
		return this.tokens;
	}

	// The methods below are for the apply thread.

	/** The state after all entries applied so far. Apply thread. */
	public AuthState current() {
		return this.current;
	}

	/**
	 * Makes {@link #checkUnchanged} fail for reads that the previous users and roles
	 * permitted. Apply thread, before data of the batch becomes readable and before
	 * {@link #publish()}.
	 */
	public void announce() {
		if (this.announced != this.current) {
			this.announced = this.current;
		}
	}

	/**
	 * Publishes the changes since the last call. Apply thread, when the store publishes
	 * the data of the batch.
	 */
	public void publish() {
		if (this.published != this.current) {
			this.published = this.current;
			this.heapBytes = this.current.heapBytes();
			this.listeners.forEach(Runnable::run);
		}
		if (this.tokensInvalid) {
			this.tokensInvalid = false;
			this.tokens.invalidateAll();
		}
	}

	/**
	 * Enables auth, unless it is enabled. Apply thread.
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code ROOT_USER_NOT_EXIST} or
	 * {@code ROOT_ROLE_NOT_EXIST}
	 */
	public void enable(WriteBatch batch) {
		if (this.current.enabled()) {
			return;
		}
		User root = this.current.user(AuthState.ROOT);
		if (root == null) {
			throw EtcdError.ROOT_USER_NOT_EXIST.exception();
		}
		refuseIf(!root.getRolesList().contains(AuthState.ROOT), EtcdError.ROOT_ROLE_NOT_EXIST);
		AuthBuckets.putEnabled(batch, true);
		this.current = this.current.withEnabled(true);
	}

	/**
	 * Disables auth, unless it is disabled, and invalidates all simple tokens. Apply
	 * thread.
	 * @param batch the batch that stores the change
	 */
	public void disable(WriteBatch batch) {
		if (this.current.enabled()) {
			AuthBuckets.putEnabled(batch, false);
			this.tokensInvalid = true;
			change(this.current.withEnabled(false), batch);
		}
	}

	/**
	 * Registers a login with a correct password. Apply thread.
	 * @param user the user
	 * @param random the random part of the token
	 * @param index the index of the log entry
	 * @return the value for {@link TokenProvider#issue}
	 * @throws dev.kvserver.api.EtcdException {@code AUTH_NOT_ENABLED} or
	 * {@code AUTH_FAILED}
	 */
	public String login(String user, String random, long index) {
		refuseIf(!this.current.enabled(), EtcdError.AUTH_NOT_ENABLED);
		User stored = this.current.user(user);
		if (stored == null || stored.getOptions().getNoPassword()) {
			throw EtcdError.AUTH_FAILED.exception();
		}
		if (this.tokensInvalid) {
			// Auth was disabled and enabled in this batch. The new token must stay valid.
			this.tokensInvalid = false;
			this.tokens.invalidateAll();
		}
		return this.tokens.login(user, random, index);
	}

	/**
	 * Adds a user. Apply thread.
	 * @param request the user, with a hashed password
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY},
	 * {@code USER_ALREADY_EXIST} or {@code NO_PASSWORD_USER}
	 */
	public void addUser(AuthUserAddRequest request, WriteBatch batch) {
		refuseIf(request.getName().isEmpty(), EtcdError.USER_EMPTY);
		AuthState.requireStorable(request.getName());
		refuseIf(this.current.user(request.getName()) != null, EtcdError.USER_ALREADY_EXIST);
		User.Builder user = User.newBuilder()
			.setName(ByteString.copyFromUtf8(request.getName()))
			.setOptions(request.getOptions());
		if (!user.getOptions().getNoPassword()) {
			user.setPassword(decode(request.getHashedPassword()));
		}
		putUser(user.build(), batch);
	}

	/**
	 * Deletes a user and invalidates its simple tokens. Apply thread.
	 * @param name the user
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_MGMT} or
	 * {@code USER_NOT_FOUND}
	 */
	public void deleteUser(String name, WriteBatch batch) {
		refuseIf(this.current.enabled() && name.equals(AuthState.ROOT), EtcdError.INVALID_AUTH_MGMT);
		existingUser(name);
		AuthBuckets.deleteUser(batch, name);
		this.tokens.invalidate(name);
		change(this.current.withoutUser(name), batch);
	}

	/**
	 * Changes a password and invalidates the user's simple tokens. Apply thread.
	 * @param request the user and the hash of the new password
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code USER_NOT_FOUND} or
	 * {@code NO_PASSWORD_USER}
	 */
	public void changePassword(AuthUserChangePasswordRequest request, WriteBatch batch) {
		User user = existingUser(request.getName());
		ByteString password = user.getOptions().getNoPassword() ? ByteString.EMPTY
				: decode(request.getHashedPassword());
		this.tokens.invalidate(request.getName());
		putUser(user.toBuilder().setPassword(password).build(), batch);
	}

	/** An invalid hash causes the same error as in etcd. */
	private static ByteString decode(String hashedPassword) {
		try {
			if (hashedPassword.length() % 4 == 0) {
				return ByteString.copyFrom(Base64.getDecoder().decode(hashedPassword));
			}
		}
		catch (IllegalArgumentException ex) {
			// Rejected below.
		}
		throw EtcdError.NO_PASSWORD_USER.exception();
	}

	/**
	 * Grants a role, unless the user has it. Apply thread.
	 * @param name the user
	 * @param role the role, which must exist unless it is {@code root}
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code USER_NOT_FOUND} or
	 * {@code ROLE_NOT_FOUND}
	 */
	public void grantRole(String name, String role, WriteBatch batch) {
		User user = existingUser(name);
		if (!role.equals(AuthState.ROOT)) {
			existingRole(role);
		}
		if (user.getRolesList().contains(role)) {
			return;
		}
		List<String> roles = new ArrayList<>(user.getRolesList());
		roles.add(role);
		roles.sort(NameOrder.ORDER);
		putUser(user.toBuilder().clearRoles().addAllRoles(roles).build(), batch);
	}

	/**
	 * Revokes a role. Apply thread.
	 * @param name the user
	 * @param role the role
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_MGMT},
	 * {@code USER_NOT_FOUND} or {@code ROLE_NOT_GRANTED}
	 */
	public void revokeRole(String name, String role, WriteBatch batch) {
		refuseIf(this.current.enabled() && name.equals(AuthState.ROOT) && role.equals(AuthState.ROOT),
				EtcdError.INVALID_AUTH_MGMT);
		User user = existingUser(name);
		refuseIf(!user.getRolesList().contains(role), EtcdError.ROLE_NOT_GRANTED);
		putUser(without(user, role), batch);
	}

	private static User without(User user, String role) {
		List<String> roles = new ArrayList<>(user.getRolesList());
		roles.remove(role);
		return user.toBuilder().clearRoles().addAllRoles(roles).build();
	}

	/**
	 * Adds a role without permissions. Apply thread.
	 * @param name the role
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code ROLE_EMPTY} or
	 * {@code ROLE_ALREADY_EXIST}
	 */
	public void addRole(String name, WriteBatch batch) {
		refuseIf(name.isEmpty(), EtcdError.ROLE_EMPTY);
		AuthState.requireStorable(name);
		refuseIf(this.current.role(name) != null, EtcdError.ROLE_ALREADY_EXIST);
		putRole(Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build(), batch);
	}

	/**
	 * Deletes a role and revokes it from all users. Apply thread.
	 * @param name the role
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_MGMT} or
	 * {@code ROLE_NOT_FOUND}
	 */
	public void deleteRole(String name, WriteBatch batch) {
		refuseIf(this.current.enabled() && name.equals(AuthState.ROOT), EtcdError.INVALID_AUTH_MGMT);
		existingRole(name);
		AuthBuckets.deleteRole(batch, name);
		List<User> changed = new ArrayList<>();
		for (String holder : this.current.userNames()) {
			User user = existingUser(holder);
			if (user.getRolesList().contains(name)) {
				changed.add(without(user, name));
			}
		}
		changed.forEach((user) -> AuthBuckets.put(batch, user));
		change(this.current.withoutRole(name).withUsers(changed), batch);
	}

	/**
	 * Grants a permission, replacing all permissions on the same range. A role from an
	 * etcd snapshot can have several of them, since etcd only looks at the first
	 * permission with the same key. Apply thread.
	 * @param request the role and the permission
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code PERMISSION_NOT_GIVEN},
	 * {@code INVALID_AUTH_MGMT} or {@code ROLE_NOT_FOUND}
	 */
	public void grantPermission(AuthRoleGrantPermissionRequest request, WriteBatch batch) {
		refuseIf(!request.hasPerm(), EtcdError.PERMISSION_NOT_GIVEN);
		Permission granted = request.getPerm();
		refuseIf(granted.getKey().isEmpty() || KeyRange.of(granted.getKey(), granted.getRangeEnd()).isEmpty(),
				EtcdError.INVALID_AUTH_MGMT);
		Role role = existingRole(request.getName());
		List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
		Predicate<Permission> sameRange = (permission) -> hasRange(permission, granted.getKey(), granted.getRangeEnd());
		int replaced = Iterables.indexOf(permissions, sameRange::test);
		permissions.removeIf(sameRange);
		permissions.add((replaced >= 0) ? replaced : permissions.size(), granted);
		permissions.sort(KEY_ORDER);
		putRole(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build(), batch);
	}

	private static boolean hasRange(Permission permission, ByteString key, ByteString rangeEnd) {
		return permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd);
	}

	/**
	 * Revokes a permission. Apply thread.
	 * @param request the role, and the range exactly as it was granted
	 * @param batch the batch that stores the change
	 * @throws dev.kvserver.api.EtcdException {@code ROLE_NOT_FOUND} or
	 * {@code PERMISSION_NOT_GRANTED}
	 */
	public void revokePermission(AuthRoleRevokePermissionRequest request, WriteBatch batch) {
		Role role = existingRole(request.getRole());
		List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
		boolean removed = permissions
			.removeIf((permission) -> hasRange(permission, request.getKey(), request.getRangeEnd()));
		refuseIf(!removed, EtcdError.PERMISSION_NOT_GRANTED);
		putRole(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build(), batch);
	}

	/** Sets or removes a note of {@link DeclarationMetadata}. Apply thread. */
	public void note(DeclarationNote note, WriteBatch batch) {
		AuthState next = this.current.withNotes(List.of(note));
		AuthBuckets.putNotes(batch, next.notes());
		change(next, batch);
	}

	private static void refuseIf(boolean condition, EtcdError error) {
		if (condition) {
			throw error.exception();
		}
	}

	private User existingUser(String name) {
		User user = this.current.user(name);
		if (user == null) {
			throw EtcdError.USER_NOT_FOUND.exception();
		}
		return user;
	}

	private Role existingRole(String name) {
		Role role = this.current.role(name);
		if (role == null) {
			throw EtcdError.ROLE_NOT_FOUND.exception();
		}
		return role;
	}

	private void putUser(User user, WriteBatch batch) {
		AuthBuckets.put(batch, user);
		change(this.current.withUsers(List.of(user)), batch);
	}

	private void putRole(Role role, WriteBatch batch) {
		AuthBuckets.put(batch, role);
		change(this.current.withRole(role), batch);
	}

	private void change(AuthState next, WriteBatch batch) {
		long revision = this.current.nextRevision();
		AuthBuckets.putRevision(batch, revision);
		this.current = next.withRevision(revision);
	}

}
