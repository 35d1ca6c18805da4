package dev.kvserver.server.options;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * How users are authenticated, and which users and roles the server declares.
 *
 * @param token the type of tokens, as in etcd's {@code --auth-token}: {@code simple}, or
 * {@code jwt} with the options {@code sign-method}, {@code priv-key}, {@code pub-key} and
 * {@code ttl}, separated by commas
 * @param tokenTtl the time after which an unused simple token expires; at least a second
 * @param bcryptCost the cost of hashing passwords, 4 to 31
 * @param declaration the users and roles, and whether auth is enabled; {@code null} to
 * leave all that to clients, as in etcd
 */
public record AuthOptions(String token, Duration tokenTtl, int bcryptCost, @Nullable AuthDeclaration declaration) {

	/** etcd's defaults. */
	public static final AuthOptions DEFAULTS = new AuthOptions("simple", Duration.ofMinutes(5), 10);

	/**
	 * Checks all values, but does not read the key files.
	 */
	public AuthOptions {
		String type = token.split(",", -1)[0];
		Checks.require(type.equals("jwt") || token.equals("simple"), "auth.token", type, "simple or jwt,...");
		Checks.require(tokenTtl.toSeconds() >= 1 && tokenTtl.toSeconds() <= Integer.MAX_VALUE / 2, "auth.tokenTtl",
				tokenTtl, "a second or more");
		Checks.require(bcryptCost >= 4 && bcryptCost <= 31, "auth.bcryptCost", bcryptCost, "4 to 31");
	}

	/** Creates options without a {@link #declaration()}. */
	public AuthOptions(String token, Duration tokenTtl, int bcryptCost) {
		this(token, tokenTtl, bcryptCost, null);
	}

	/** Whether auth is declared as enabled. */
	public boolean requiresAuth() {
		return this.declaration != null && this.declaration.enabled();
	}

	/** Returns a copy with another {@link #token()}. */
	public AuthOptions withToken(String value) {
		return new AuthOptions(value, this.tokenTtl, this.bcryptCost, this.declaration);
	}

	/** Returns a copy with another {@link #tokenTtl()}. */
	public AuthOptions withTokenTtl(Duration value) {
		return new AuthOptions(this.token, value, this.bcryptCost, this.declaration);
	}

	/** Returns a copy with another {@link #bcryptCost()}. */
	public AuthOptions withBcryptCost(int value) {
		return new AuthOptions(this.token, this.tokenTtl, value, this.declaration);
	}

	/** Returns a copy with another {@link #declaration()}. */
	public AuthOptions withDeclaration(@Nullable AuthDeclaration value) {
		return new AuthOptions(this.token, this.tokenTtl, this.bcryptCost, value);
	}

}
