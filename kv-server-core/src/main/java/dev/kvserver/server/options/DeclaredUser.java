package dev.kvserver.server.options;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * A user of an {@link AuthDeclaration}. A user with neither a password nor a password
 * hash cannot log in, and can only be identified by other means, such as a certificate.
 * The password and the hash never appear in {@link #toString()} or in an exception.
 *
 * @param password the password, 1 to 72 bytes in UTF-8; {@code null} for none
 * @param passwordHash the bcrypt hash of the password, in place of the password;
 * {@code null} for none
 * @param roles the names of the roles; {@code root} permits everything
 */
public record DeclaredUser(@Nullable String password, @Nullable String passwordHash, Set<String> roles) {

	/** A user without a password and without roles. */
	public static final DeclaredUser NO_PASSWORD = new DeclaredUser(null, null, Set.of());

	private static final int MAX_PASSWORD_BYTES = 72;

	private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|[12]\\d|3[01])\\$[./A-Za-z0-9]{53}");

	/**
	 * Checks the values.
	 */
	public DeclaredUser {
		if (password != null) {
			Checks.require(passwordHash == null, "password", "set beside its hash", "only one of them");
			Checks.require(!password.isBlank(), "password", "empty", "a password, or none at all for certificates");
			Checks.require(password.getBytes(StandardCharsets.UTF_8).length <= MAX_PASSWORD_BYTES, "password",
					"too long", "at most 72 bytes");
			Checks.require(!BCRYPT.matcher(password).find(), "password", "a bcrypt hash",
					"the password itself; set a hash as the password hash");
		}
		Checks.require(passwordHash == null || BCRYPT.matcher(passwordHash).matches(), "password hash", "invalid",
				"the 60 characters of a bcrypt hash, which start with $2a$, $2b$ or $2y$");
		roles = Collections.unmodifiableSet(new TreeSet<>(roles));
	}

	/** Whether the user has a password or a hash, and so can log in. */
	public boolean canLogIn() {
		return this.password != null || this.passwordHash != null;
	}

	@Override
	public String toString() {
		return "DeclaredUser[password=" + (canLogIn() ? "******" : "none") + ", roles=" + this.roles + "]";
	}

}
