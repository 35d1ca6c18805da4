package dev.kvserver.server.internal.engine.serving;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.internal.store.auth.PrefixPermissions;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.report.KvUser;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Puts, lists and deletes users for {@code KvAdmin}. It only uses etcd's Auth service, so
 * it also works on an instance that has no data.
 * <p>
 * Each user has a role of its own. The name of that role has a prefix, so that a user who
 * happens to be named like a shared role neither gets nor changes that role.
 * <p>
 * A change takes several requests. Each of them tolerates that another instance has just
 * done the same, and a change that has failed halfway is completed by repeating it.
 * Thread-safe; all methods block.
 */
public final class UserAdministration {

	private static final String ROLE_PREFIX = "user:";

	private static final int MAX_NAME_CHARS = 1_000;

	/**
	 * The permissions of the role {@code root}, which need not exist as a stored role.
	 */
	private static final DeclaredRole EVERYTHING = new DeclaredRole(Set.of(DeclaredRole.ALL_KEYS),
			Set.of(DeclaredRole.ALL_KEYS));

	private final AdminCalls calls;

	private final Duration timeout;

	private final Set<String> declared;

	public UserAdministration(AdminCalls calls, Duration timeout, AuthOptions options) {
		this.calls = calls;
		this.timeout = timeout;
		AuthDeclaration declaration = options.declaration();
		this.declared = (declaration != null && declaration.enabled()) ? declaration.users().keySet() : Set.of();
	}

	/**
	 * Gives a user this password and exactly these permissions. The order of the steps
	 * ensures that the new password never has the roles of an earlier user of that name,
	 * and that the old password never has the new permissions.
	 */
	public void put(String name, @Nullable String password, DeclaredRole permissions) {
		change(name, () -> {
			String role = ROLE_PREFIX + name;
			Optional<List<String>> roles = rolesOf(name);
			for (String other : roles.orElse(List.of())) {
				if (!other.equals(role)) {
					attempt(AuthGrpc.getUserRevokeRoleMethod(),
							AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(other).build(),
							EtcdError.ROLE_NOT_GRANTED);
				}
			}
			if (roles.isPresent() || !add(name, password)) {
				setPassword(name, password);
			}
			setPermissions(role, PrefixPermissions.of(permissions));
			if (!rolesOf(name).orElse(List.of()).contains(role)) {
				call(AuthGrpc.getUserGrantRoleMethod(),
						AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
			}
		});
	}

	/** Returns {@code false} if the user exists already. */
	private boolean add(String name, @Nullable String password) {
		AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
			.setName(name)
			.setPassword(Objects.toString(password, ""))
			.setOptions(UserAddOptions.newBuilder().setNoPassword(password == null))
			.build();
		return attempt(AuthGrpc.getUserAddMethod(), request, EtcdError.USER_ALREADY_EXIST).isPresent();
	}

	/** Leaves an equal password alone, since setting it would end the user's tokens. */
	private void setPassword(String name, @Nullable String password) {
		StoredPassword stored = compare(name, Objects.toString(password, ""));
		if (stored == ((password != null) ? StoredPassword.EQUAL : StoredPassword.NONE)) {
			return;
		}
		if (stored == StoredPassword.DIFFERENT && password != null) {
			call(AuthGrpc.getUserChangePasswordMethod(),
					AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(password).build());
			return;
		}
		// Whether a user has a password at all is decided when it is added.
		remove(name);
		add(name, password);
	}

	/** The Auth service only reveals something about a password in a login. */
	private StoredPassword compare(String name, String password) {
		try {
			call(AuthGrpc.getAuthenticateMethod(),
					AuthenticateRequest.newBuilder().setName(name).setPassword(password).build());
			return StoredPassword.EQUAL;
		}
		catch (EtcdException ex) {
			return switch (ex.error()) {
				case TOKEN_VERIFY_ONLY -> StoredPassword.EQUAL;
				case AUTH_FAILED -> StoredPassword.DIFFERENT;
				case NO_PASSWORD_USER -> StoredPassword.NONE;
				case AUTH_NOT_ENABLED -> StoredPassword.UNKNOWN;
				default -> throw ex;
			};
		}
	}

	/** Grants before it revokes, so that a key that stays permitted is so throughout. */
	private void setPermissions(String role, List<Permission> wanted) {
		Optional<List<Permission>> found = permissionsOf(role);
		if (found.isEmpty()) {
			attempt(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(role).build(),
					EtcdError.ROLE_ALREADY_EXIST);
		}
		List<Permission> stored = found.orElse(List.of());
		for (Permission permission : wanted) {
			if (!stored.contains(permission)) {
				call(AuthGrpc.getRoleGrantPermissionMethod(),
						AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
			}
		}
		for (Permission old : stored) {
			// A grant has replaced the old permission on the same range.
			if (wanted.stream().noneMatch((each) -> hasSameRange(each, old))) {
				attempt(AuthGrpc.getRoleRevokePermissionMethod(),
						AuthRoleRevokePermissionRequest.newBuilder()
							.setRole(role)
							.setKey(old.getKey())
							.setRangeEnd(old.getRangeEnd())
							.build(),
						EtcdError.PERMISSION_NOT_GRANTED);
			}
		}
	}

	private static boolean hasSameRange(Permission one, Permission other) {
		return one.getKey().equals(other.getKey()) && one.getRangeEnd().equals(other.getRangeEnd());
	}

	/** Deletes a user and its own role, and returns whether the user existed. */
	public boolean delete(String name) {
		boolean existed = rolesOf(name).isPresent();
		change(name, () -> {
			remove(name);
			attempt(AuthGrpc.getRoleDeleteMethod(),
					AuthRoleDeleteRequest.newBuilder().setRole(ROLE_PREFIX + name).build(), EtcdError.ROLE_NOT_FOUND);
		});
		return existed;
	}

	private void remove(String name) {
		attempt(AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(name).build(),
				EtcdError.USER_NOT_FOUND);
	}

	/**
	 * The members protect the users that any of them declares. The own declaration is
	 * checked here, since it may not be in effect yet.
	 */
	private void change(String name, Runnable steps) {
		Checks.require(!name.isBlank() && name.length() <= MAX_NAME_CHARS, "name", Text.quote(name),
				"1 to 1,000 characters");
		if (name.equals(AuthDeclaration.ROOT)) {
			throw EtcdError.INVALID_AUTH_MGMT
				.exception("kvserver: the user 'root' administers the store, and cannot be changed at run time");
		}
		if (this.declared.contains(name)) {
			throw isDeclared(name);
		}
		try {
			steps.run();
		}
		catch (EtcdException ex) {
			throw (ex.error() == EtcdError.INVALID_AUTH_MGMT) ? isDeclared(name) : ex;
		}
	}

	private static EtcdException isDeclared(String name) {
		return EtcdError.INVALID_AUTH_MGMT.exception("kvserver: the user " + Text.quote(name)
				+ " is declared in 'kv.server.auth.users', so the next start would undo this change. "
				+ "Change the declaration instead, or use another name");
	}

	/** Lists all users in the order of their names. */
	public List<KvUser> list() {
		Map<String, List<Permission>> roles = new HashMap<>();
		List<KvUser> users = new ArrayList<>();
		for (String name : call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
			.getUsersList()) {
			rolesOf(name).ifPresent((granted) -> users.add(describe(name, granted, roles)));
		}
		return List.copyOf(users);
	}

	private KvUser describe(String name, List<String> granted, Map<String, List<Permission>> knownRoles) {
		List<Permission> permissions = new ArrayList<>();
		for (String role : granted) {
			permissions.addAll(role.equals(AuthDeclaration.ROOT) ? PrefixPermissions.of(EVERYTHING)
					: knownRoles.computeIfAbsent(role, (key) -> permissionsOf(key).orElse(List.of())));
		}
		return new Reports.KvUser(name, prefixes(permissions, Permission.Type.READ),
				prefixes(permissions, Permission.Type.WRITE), granted.contains(ROLE_PREFIX + name));
	}

	private static List<String> prefixes(List<Permission> permissions, Permission.Type type) {
		return permissions.stream()
			.filter((each) -> each.getPermType() == type || each.getPermType() == Permission.Type.READWRITE)
			.map(PrefixPermissions::prefixOf)
			.filter(Objects::nonNull)
			.distinct()
			.sorted()
			.toList();
	}

	private Optional<List<String>> rolesOf(String user) {
		return attempt(AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(user).build(),
				EtcdError.USER_NOT_FOUND)
			.map(AuthUserGetResponse::getRolesList);
	}

	private Optional<List<Permission>> permissionsOf(String role) {
		return attempt(AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(role).build(),
				EtcdError.ROLE_NOT_FOUND)
			.map(AuthRoleGetResponse::getPermList);
	}

	/** Makes a call, and returns nothing if it fails with the tolerated error. */
	private <Q, A> Optional<A> attempt(MethodDescriptor<Q, A> method, Q request, EtcdError tolerated) {
		try {
			return Optional.of(call(method, request));
		}
		catch (EtcdException ex) {
			if (ex.error() == tolerated) {
				return Optional.empty();
			}
			throw ex;
		}
	}

	private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
		return this.calls.call(AdminCalls.ANY, new MemberCall<>(method, request, Metadata::new, this.timeout));
	}

	/** How a user's stored password relates to a given one. */
	private enum StoredPassword {

		EQUAL, DIFFERENT, NONE,

		/** Nobody can log in while authentication is disabled. */
		UNKNOWN

	}

}
