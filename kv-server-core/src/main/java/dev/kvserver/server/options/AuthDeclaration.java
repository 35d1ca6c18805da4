package dev.kvserver.server.options;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Checks;

/**
 * Declares whether auth is enabled, and which users and roles the server manages. The
 * server creates, changes and deletes these users and roles. While auth is declared as
 * enabled, no client is served without authentication. Clients cannot change the declared
 * users, roles and auth setting. The server does not modify any other users and roles.
 * <p>
 * In a cluster, a declaration takes effect once a majority of the members have been
 * started with that same declaration. Members without any declaration are not counted.
 *
 * @param enabled whether auth is enabled. If {@code false}, the server ignores the users
 * and roles, and disables auth if an earlier declaration enabled it
 * @param users the users by name, including {@code root} if auth is enabled. That user
 * always has the role {@code root}
 * @param roles the roles by name, without the built-in role {@code root}
 */
public record AuthDeclaration(boolean enabled, Map<String, DeclaredUser> users, Map<String, DeclaredRole> roles) {

	/** The name of both the root user and the root role, which have all permissions. */
	public static final String ROOT = "root";

	/** Enables auth. The only user is {@code root}, who has no password. */
	public static final AuthDeclaration ENABLED = new AuthDeclaration(true, Map.of(ROOT, DeclaredUser.NO_PASSWORD),
			Map.of());

	/** Disables auth if an earlier declaration enabled it. */
	public static final AuthDeclaration DISABLED = new AuthDeclaration(false, Map.of(), Map.of());

	private static final int MAX_NAME_CHARS = 1_000;

	/**
	 * Checks that the names are valid, and that every role assigned to a user exists.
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

	/** Returns a copy with the given role, which replaces any role with the same name. */
	public AuthDeclaration withRole(String name, DeclaredRole role) {
		Map<String, DeclaredRole> all = new TreeMap<>(this.roles);
		all.put(name, role);
		return new AuthDeclaration(this.enabled, this.users, all);
	}

	/**
	 * Returns a copy with the given user, which replaces any user with the same name. The
	 * user's roles must be added first.
	 */
	public AuthDeclaration withUser(String name, DeclaredUser user) {
		Map<String, DeclaredUser> all = new TreeMap<>(this.users);
		all.put(name, user);
		return new AuthDeclaration(this.enabled, all, this.roles);
	}

}
