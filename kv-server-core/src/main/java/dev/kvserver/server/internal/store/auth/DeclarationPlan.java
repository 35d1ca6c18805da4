package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Lists the requests that lead from a state to a declaration. Only the first request is
 * used, and then a new plan is made for the resulting state. Not thread-safe.
 * <p>
 * The note for a user or role is written before the user or role is added, and removed
 * after it is deleted, so that a crash leaves nothing untracked. New permissions are
 * granted before old ones are revoked, so that keys that are permitted both before and
 * after a change stay permitted during it. But no user may temporarily get a permission
 * that it has neither before nor after the change. A role therefore only gains
 * permissions after it has been revoked from the users that lose it, and is only granted
 * to new users after its old permissions have been revoked.
 */
final class DeclarationPlan {

	private static final String ROOT = AuthState.ROOT;

	private final AuthState state;

	private final DeclarationMetadata notes;

	private final Map<String, DeclaredSecret> passwords;

	private final List<DeclarationSteps.Step> steps = new ArrayList<>();

	/** Creates a plan. {@code passwords} has the declared passwords by user name. */
	DeclarationPlan(AuthState state, DeclarationMetadata notes, Map<String, DeclaredSecret> passwords) {
		this.state = state;
		this.notes = notes;
		this.passwords = passwords;
	}

	DeclarationSteps.@Nullable Step first() {
		return this.steps.isEmpty() ? null : this.steps.get(0);
	}

	void putNote(String note, ByteString value) {
		add("", DeclarationMetadata.put(note, value));
	}

	void removeNote(String note) {
		if (this.notes.has(note)) {
			add("", DeclarationMetadata.remove(note));
		}
	}

	/** Enables auth, which requires the {@code root} user and role. */
	void enable() {
		claim(DeclarationMetadata.ENABLED, "");
		if (this.state.role(ROOT) == null) {
			add("", request().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT)));
		}
		if (this.state.user(ROOT) == null) {
			addUser(ROOT, DeclaredUser.NO_PASSWORD);
		}
		grantRoles(ROOT, Set.of(ROOT));
		if (!this.state.enabled()) {
			add("authentication enabled", request().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
		}
	}

	/** Disables auth if a declaration has enabled it. */
	void disable() {
		if (this.state.enabled() && this.notes.has(DeclarationMetadata.ENABLED)) {
			add("authentication disabled", request().setAuthDisable(AuthDisableRequest.getDefaultInstance()));
		}
		removeNote(DeclarationMetadata.ENABLED);
	}

	/**
	 * Adds the steps toward a declaration. Old users and passwords are removed first, so
	 * that they never get a new permission.
	 */
	void reach(AuthDeclaration declaration) {
		for (String name : this.notes.names(DeclarationMetadata.USER)) {
			if (!declaration.users().containsKey(name)) {
				deleteUser(name);
				removeNote(DeclarationMetadata.USER + name);
			}
		}
		declaration.users().forEach(this::setUser);
		declaration.roles().forEach((name, role) -> {
			addRole(name);
			if (!losesUsers(name, declaration)) {
				grantPermissions(name, role);
			}
		});
		declaration.users().forEach((name, user) -> {
			Set<String> roles = roles(name, user);
			roles.removeIf((role) -> losesPermissions(role, declaration));
			grantRoles(name, roles);
		});
		declaration.roles().forEach((name, role) -> {
			if (storedPermissions(name).containsAll(PrefixPermissions.of(role))) {
				revokeOtherPermissions(name, role);
			}
		});
		declaration.users().forEach((name, user) -> revokeOtherRoles(name, roles(name, user)));
		for (String name : this.notes.names(DeclarationMetadata.ROLE)) {
			if (!declaration.roles().containsKey(name)) {
				deleteRole(name);
				removeNote(DeclarationMetadata.ROLE + name);
			}
		}
		this.notes.ofFormerMembers().forEach(this::removeNote);
	}

	private boolean losesUsers(String role, AuthDeclaration declaration) {
		return declaration.users()
			.entrySet()
			.stream()
			.anyMatch((user) -> storedRoles(user.getKey()).contains(role) && !user.getValue().roles().contains(role));
	}

	private boolean losesPermissions(String name, AuthDeclaration declaration) {
		DeclaredRole role = declaration.roles().get(name);
		return role != null && !PrefixPermissions.of(role).containsAll(storedPermissions(name));
	}

	private void deleteUser(String name) {
		if (this.state.user(name) != null) {
			add("user " + Text.quote(name) + " deleted",
					request().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName(name)));
		}
	}

	private void setUser(String name, DeclaredUser user) {
		User stored = this.state.user(name);
		claim(DeclarationMetadata.USER + name,
				(stored != null) ? "existing user " + Text.quote(name) + " taken over" : "");
		if (stored == null) {
			addUser(name, user);
		}
		else if (stored.getOptions().getNoPassword()) {
			// A user with the no-password option must be recreated to get a password.
			if (user.canLogIn() && !(name.equals(ROOT) && this.state.enabled())) {
				deleteUser(name);
			}
		}
		else if (!hasPassword(name, user, stored.getPassword())) {
			add("password of " + Text.quote(name),
					request().setAuthUserChangePassword(AuthUserChangePasswordRequest.newBuilder()
						.setName(name)
						.setHashedPassword(encodedHash(name, user))));
		}
	}

	private void claim(String note, String subject) {
		if (!this.notes.has(note)) {
			add(subject, DeclarationMetadata.put(note, ByteString.EMPTY));
		}
	}

	/** Root never gets the no-password option, since it cannot be recreated later. */
	private void addUser(String name, DeclaredUser user) {
		add("user " + Text.quote(name),
				request().setAuthUserAdd(AuthUserAddRequest.newBuilder()
					.setName(name)
					.setHashedPassword(encodedHash(name, user))
					.setOptions(UserAddOptions.newBuilder().setNoPassword(!user.canLogIn() && !name.equals(ROOT)))));
	}

	private boolean hasPassword(String name, DeclaredUser user, ByteString stored) {
		return (user.password() != null) ? requireNonNull(this.passwords.get(name)).matches(stored)
				: stored.equals(hash(name, user));
	}

	private ByteString hash(String name, DeclaredUser user) {
		return (user.password() != null) ? requireNonNull(this.passwords.get(name)).hash()
				: ByteString.copyFromUtf8(Objects.toString(user.passwordHash(), ""));
	}

	private String encodedHash(String name, DeclaredUser user) {
		return Base64.getEncoder().encodeToString(hash(name, user).toByteArray());
	}

	/** Returns all roles of a user, in order. */
	static Set<String> roles(String name, DeclaredUser user) {
		Set<String> roles = new TreeSet<>(user.roles());
		if (name.equals(ROOT)) {
			roles.add(ROOT);
		}
		return roles;
	}

	private List<String> storedRoles(String name) {
		User stored = this.state.user(name);
		return (stored != null) ? stored.getRolesList() : List.of();
	}

	private void grantRoles(String name, Set<String> roles) {
		for (String role : roles) {
			if (!storedRoles(name).contains(role)) {
				add("user " + Text.quote(name), request()
					.setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role)));
			}
		}
	}

	private void revokeOtherRoles(String name, Set<String> roles) {
		for (String role : storedRoles(name)) {
			if (!roles.contains(role)) {
				add("user " + Text.quote(name), request()
					.setAuthUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role)));
			}
		}
	}

	private void addRole(String name) {
		boolean exists = this.state.role(name) != null;
		claim(DeclarationMetadata.ROLE + name, exists ? "existing role " + Text.quote(name) + " taken over" : "");
		if (!exists) {
			add("role " + Text.quote(name), request().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
		}
	}

	private void grantPermissions(String name, DeclaredRole role) {
		for (Permission permission : PrefixPermissions.of(role)) {
			if (!storedPermissions(name).contains(permission)) {
				add("role " + Text.quote(name), request().setAuthRoleGrantPermission(
						AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission)));
			}
		}
	}

	private void revokeOtherPermissions(String name, DeclaredRole role) {
		List<Permission> permissions = PrefixPermissions.of(role);
		for (Permission stored : storedPermissions(name)) {
			if (!permissions.contains(stored)) {
				add("role " + Text.quote(name),
						request().setAuthRoleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
							.setRole(name)
							.setKey(stored.getKey())
							.setRangeEnd(stored.getRangeEnd())));
			}
		}
	}

	private List<Permission> storedPermissions(String name) {
		Role stored = this.state.role(name);
		return (stored != null) ? stored.getKeyPermissionList() : List.of();
	}

	private void deleteRole(String name) {
		if (this.state.role(name) != null) {
			add("role " + Text.quote(name) + " deleted",
					request().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name)));
		}
	}

	private static InternalRaftRequest.Builder request() {
		return InternalRaftRequest.newBuilder();
	}

	private void add(String subject, InternalRaftRequest.Builder request) {
		this.steps.add(new DeclarationSteps.Step(subject, request.build()));
	}

}
