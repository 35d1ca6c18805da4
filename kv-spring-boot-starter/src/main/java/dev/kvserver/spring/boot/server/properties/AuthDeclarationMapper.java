package dev.kvserver.spring.boot.server.properties;

import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

import dev.kvserver.api.internal.InvalidOptionException;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

/**
 * Creates the declaration of users and roles from the properties. The options classes
 * validate the values, and this class adds the property name to their errors. No
 * exception contains a password.
 */
final class AuthDeclarationMapper {

	private static final String PREFIX = "kv.server.auth.";

	/** The prefix that Spring Security's password encoder adds to a bcrypt hash. */
	private static final Pattern ENCODER_ID = Pattern.compile("^\\{bcrypt}");

	private AuthDeclarationMapper() {
	}

	/** Returns null if nothing is declared. */
	static @Nullable AuthDeclaration declaration(AuthProperties properties) {
		Boolean enabled = properties.getEnabled();
		if (enabled == null) {
			if (!properties.getUsers().isEmpty() || !properties.getRoles().isEmpty()) {
				throw new InvalidPropertiesException(
						"Users or roles are declared, but 'kv.server.auth.enabled' is not set.",
						"Set it to true to require authentication, or to false to ignore them.");
			}
			return null;
		}
		return enabled ? enabled(properties) : AuthDeclaration.DISABLED;
	}

	private static AuthDeclaration enabled(AuthProperties properties) {
		Map<String, AuthProperties.User> users = properties.getUsers();
		if (!users.containsKey(AuthDeclaration.ROOT)) {
			throw new InvalidPropertiesException("'kv.server.auth.enabled' requires a user 'root'.",
					"Set 'kv.server.auth.users.root.password'. For a root without a password, "
							+ "set 'kv.server.auth.users.root.roles' to 'root'.");
		}
		AuthDeclaration declaration = AuthDeclaration.ENABLED;
		for (Map.Entry<String, AuthProperties.Role> role : properties.getRoles().entrySet()) {
			declaration = withRole(declaration, role.getKey(), role.getValue());
		}
		for (Map.Entry<String, AuthProperties.User> user : users.entrySet()) {
			declaration = withUser(declaration, user.getKey(), user.getValue());
		}
		return declaration;
	}

	private static AuthDeclaration withRole(AuthDeclaration declaration, String name, AuthProperties.Role role) {
		return checked(property("roles", name), () -> declaration.withRole(name,
				new DeclaredRole(Set.copyOf(role.getRead()), Set.copyOf(role.getWrite()))));
	}

	private static AuthDeclaration withUser(AuthDeclaration declaration, String name, AuthProperties.User user) {
		String property = property("users", name);
		// An empty password is only unset if there is a hash, and the reverse. Otherwise,
		// it is refused, since the user would silently be unable to log in.
		String password = orUnset(user.getPassword(), user.getPasswordHash());
		String encoded = orUnset(user.getPasswordHash(), user.getPassword());
		String hash = (encoded != null) ? ENCODER_ID.matcher(encoded).replaceFirst("") : null;
		checked(property + ".password-hash", () -> new DeclaredUser(null, hash, Set.of()));
		DeclaredUser declared = checked(property + ".password",
				() -> new DeclaredUser(password, hash, Set.copyOf(user.getRoles())));
		return checked(property + ".roles", () -> declaration.withUser(name, declared));
	}

	private static @Nullable String orUnset(@Nullable String value, @Nullable String alternative) {
		return (!StringUtils.hasText(value) && StringUtils.hasText(alternative)) ? null : value;
	}

	private static String property(String map, String name) {
		return PREFIX + map + (name.matches("[\\w-]+") ? "." + name : "[" + name + "]");
	}

	private static <T> T checked(String property, Supplier<T> option) {
		try {
			return option.get();
		}
		catch (InvalidOptionException ex) {
			throw new InvalidPropertiesException("The property '" + property + "' is invalid (" + ex.problem() + ").",
					"Use " + ex.expected() + ".");
		}
	}

}
