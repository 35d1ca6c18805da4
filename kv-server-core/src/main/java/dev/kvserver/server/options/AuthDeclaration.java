package dev.kvserver.server.options;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Checks;

/**
 * Users and roles that the server creates, changes and deletes itself, and whether auth
 * is enabled. No client is served without auth while it is declared as enabled. Clients
 * cannot change what is declared, and other users and roles are left alone.
 * <p>
 * In a cluster, a declaration takes effect when the majority of the members that have one
 * was started with it.
 *
 * @param enabled whether auth is enabled. If not, the server disables the auth that a
 * declaration has enabled, and ignores the users and roles
 * @param users the users by name, including {@code root} if auth is enabled. That user
 * always has the role {@code root}
 * @param roles the roles by name, without the built-in role {@code root}
 */
public record AuthDeclaration(boolean enabled, Map<String, DeclaredUser> users, Map<String, DeclaredRole> roles) {

	/** The name of the user and of the role with all permissions. */
	public static final String ROOT = "root";

	/** Enables auth, with {@code root} as the only user, who has no password. */
	public static final AuthDeclaration ENABLED = new AuthDeclaration(true, Map.of(ROOT, DeclaredUser.NO_PASSWORD),
			Map.of());

	/** Disables the auth that an earlier declaration has enabled. */
	public static final AuthDeclaration DISABLED = new AuthDeclaration(false, Map.of(), Map.of());

	private static final int MAX_NAME_CHARS = 1_000;

	/**
	 * Checks that the names are valid, and that all roles of the users exist.
	 */
	public AuthDeclaration {
		Checks.require(!enabled || users.containsKey(ROOT), "users", users.keySet(), "a user 'root'");
		Checks.require(!roles.containsKey(ROOT), "role", ROOT, "another name, since this role is built in");
		Stream.concat(users.keySet().stream(), roles.keySet().stream())
			.forEach((name) -> Checks.require(!name.isEmpty() && name.length() <= MAX_NAME_CHARS, "name", name,
					"1 to 1,000 characters"));
		Set<String> known = new TreeSet<>(roles.keySet());
		known.add(ROOT);
		for (DeclaredUser user : users.values()) {
			user.roles()
				.forEach((role) -> Checks.require(known.contains(role), "role", role, "a declared role: " + known));
		}
		users = Collections.unmodifiableMap(new TreeMap<>(users));
		roles = Collections.unmodifiableMap(new TreeMap<>(roles));
	}

	/** Returns a copy that also has a role, in place of one with the same name. */
	public AuthDeclaration withRole(String name, DeclaredRole role) {
		Map<String, DeclaredRole> all = new TreeMap<>(this.roles);
		all.put(name, role);
		return new AuthDeclaration(this.enabled, this.users, all);
	}

	/**
	 * Returns a copy that also has a user, in place of one with the same name. Its roles
	 * have to be added before.
	 */
	public AuthDeclaration withUser(String name, DeclaredUser user) {
		Map<String, DeclaredUser> all = new TreeMap<>(this.users);
		all.put(name, user);
		return new AuthDeclaration(this.enabled, all, this.roles);
	}

}
