package dev.kvserver.spring.boot.server.properties;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.InvalidOptionException;
import dev.kvserver.api.internal.SavedText;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.KnownProperties;

/**
 * Creates the declaration of users and roles from the properties. The options classes
 * validate the values, and this class adds the property name to their errors. No
 * exception contains a password.
 */
final class AuthDeclarationMapper {

	private static final String PREFIX = "kv.server.auth.";

	/** Spring Boot leaves a placeholder in the value if it cannot resolve it. */
	private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{.*}");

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
		Map<String, AuthProperties.User> users = withVariables(properties.getUsers(), AuthDeclarationMapper::merge);
		if (!users.containsKey(AuthDeclaration.ROOT)) {
			throw new InvalidPropertiesException("'kv.server.auth.enabled' requires a user 'root'.",
					"Set 'kv.server.auth.users.root.password'. For a root without a password, "
							+ "set 'kv.server.auth.users.root.roles' to 'root'.");
		}
		AuthDeclaration declaration = AuthDeclaration.ENABLED;
		for (Map.Entry<String, AuthProperties.Role> role : withVariables(properties.getRoles(),
				AuthDeclarationMapper::merge)
			.entrySet()) {
			declaration = withRole(declaration, role.getKey(), role.getValue());
		}
		for (Map.Entry<String, AuthProperties.User> user : users.entrySet()) {
			declaration = withUser(declaration, user.getKey(), user.getValue());
		}
		return declaration;
	}

	/**
	 * Merges each map entry that comes from environment variables into the entry that it
	 * was meant for. This is needed because Spring Boot binds {@code ..._MYAPP_PASSWORD}
	 * to {@code myapp} instead of the intended {@code my-app}.
	 */
	private static <T> Map<String, T> withVariables(Map<String, T> bound, BinaryOperator<T> merge) {
		Map<String, T> merged = new TreeMap<>(bound);
		bound.forEach((name, value) -> {
			String plain = KnownProperties.plain(name);
			T fromVariables = plain.equals(name) ? null : merged.remove(plain);
			if (fromVariables != null) {
				merged.put(name, merge.apply(value, fromVariables));
			}
		});
		return merged;
	}

	private static AuthProperties.User merge(AuthProperties.User user, AuthProperties.User later) {
		AuthProperties.User merged = new AuthProperties.User();
		merged.setPassword(((later.getPassword() != null) ? later : user).getPassword());
		merged.setPasswordHash(((later.getPasswordHash() != null) ? later : user).getPasswordHash());
		merged.setRoles((later.getRoles().isEmpty() ? user : later).getRoles());
		return merged;
	}

	private static AuthProperties.Role merge(AuthProperties.Role role, AuthProperties.Role later) {
		AuthProperties.Role merged = new AuthProperties.Role();
		merged.setRead((later.getRead().isEmpty() ? role : later).getRead());
		merged.setWrite((later.getWrite().isEmpty() ? role : later).getWrite());
		return merged;
	}

	private static AuthDeclaration withRole(AuthDeclaration declaration, String name, AuthProperties.Role role) {
		String property = property("roles", name);
		role.getRead().forEach((prefix) -> requireResolved(property + ".read", prefix));
		role.getWrite().forEach((prefix) -> requireResolved(property + ".write", prefix));
		return checked(property, () -> declaration.withRole(name,
				new DeclaredRole(Set.copyOf(role.getRead()), Set.copyOf(role.getWrite()))));
	}

	private static AuthDeclaration withUser(AuthDeclaration declaration, String name, AuthProperties.User user) {
		String property = property("users", name);
		String password = saved(property + ".password", user.getPassword());
		String encoded = saved(property + ".password-hash", user.getPasswordHash());
		requireResolved(property + ".password", password);
		requireResolved(property + ".password-hash", encoded);
		String hash = (encoded != null) ? ENCODER_ID.matcher(encoded.strip()).replaceFirst("") : null;
		checked(property + ".password-hash", () -> new DeclaredUser(null, hash, Set.of()));
		DeclaredUser declared = checked(property + ".password",
				() -> new DeclaredUser(password, hash, Set.copyOf(user.getRoles())));
		return checked(property + ".roles", () -> declaration.withUser(name, declared));
	}

	/** A secret is often the content of a file. */
	private static @Nullable String saved(String property, @Nullable String secret) {
		if (secret != null && SavedText.isGarbled(secret)) {
			throw new InvalidPropertiesException("The property '" + property + "' is not UTF-8.",
					"Save its file as UTF-8.");
		}
		return (secret != null) ? SavedText.withoutMark(secret) : null;
	}

	private static String property(String map, String name) {
		return PREFIX + map + (name.matches("[\\w-]+") ? "." + name : "[" + name + "]");
	}

	private static void requireResolved(String property, @Nullable String value) {
		if (value != null && PLACEHOLDER.matcher(value).find()) {
			// Only include the value in the message if it is nothing but a placeholder.
			// Any other text may be part of a password.
			String name = value.matches("\\$\\{[\\w.-]+}") ? value : "it";
			throw new InvalidPropertiesException("The property '" + property + "' has an unresolved placeholder.",
					"Set the environment variable or the property that " + name + " refers to.");
		}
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
