package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * How users are authenticated, and which users and roles the server declares.
 */
public final class AuthOptions extends KvOptions<AuthOptions.Builder> {

	/** etcd's defaults. */
	public static final AuthOptions DEFAULTS = builder().build();

	private AuthOptions(Builder builder) {
		super(builder);
		String type = token().split(",", -1)[0];
		Checks.require(type.equals("jwt") || token().equals("simple"), "auth.token", type, "simple or jwt,...");
		Checks.require(tokenTimeToLive().toSeconds() >= 1 && tokenTimeToLive().toSeconds() <= Integer.MAX_VALUE / 2,
				"auth.tokenTimeToLive", tokenTimeToLive(), "a second or more");
		Checks.require(bcryptCost() >= 4 && bcryptCost() <= 31, "auth.bcryptCost", bcryptCost(), "4 to 31");
		Checks.require(!recheckInterval().isNegative(), "auth.recheckInterval", recheckInterval(), "0 or more");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The token type, as in etcd's {@code --auth-token}: {@code simple} or {@code jwt}.
	 * The {@code jwt} type takes the options {@code sign-method}, {@code priv-key},
	 * {@code pub-key} and {@code ttl}, separated by commas.
	 */
	public String token() {
		return this.values.token;
	}

	/** The time after which an unused simple token expires; at least a second. */
	public Duration tokenTimeToLive() {
		return this.values.tokenTimeToLive;
	}

	/** The bcrypt cost factor for hashing passwords, from 4 to 31. */
	public int bcryptCost() {
		return this.values.bcryptCost;
	}

	/**
	 * How long the server waits before it asks the guards and the authenticator again
	 * about the open Watch, LeaseKeepAlive and Observe streams, and ends those whose
	 * callers are no longer allowed. If a round of checks is slow, the server waits three
	 * times as long as the round took. Zero turns the checks off.
	 */
	public Duration recheckInterval() {
		return this.values.recheckInterval;
	}

	/**
	 * The users and roles, and whether auth is enabled; {@code null} to leave all that to
	 * clients, as in etcd.
	 */
	public @Nullable AuthDeclaration declaration() {
		return this.values.declaration;
	}

	/** Whether auth is declared as enabled. */
	public boolean requiresAuth() {
		return declaration() != null && declaration().enabled();
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("token", token(), "tokenTimeToLive", tokenTimeToLive(), "bcryptCost", bcryptCost(),
				"recheckInterval", recheckInterval(), "declaration", declaration());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private String token = "simple";

		private Duration tokenTimeToLive = Duration.ofMinutes(5);

		private int bcryptCost = 10;

		private Duration recheckInterval = Duration.ofSeconds(10);

		private @Nullable AuthDeclaration declaration;

		private Builder() {
		}

		/** Sets {@link AuthOptions#token()}. */
		public Builder token(String value) {
			this.token = value;
			return this;
		}

		/** Sets {@link AuthOptions#tokenTimeToLive()}. */
		public Builder tokenTimeToLive(Duration value) {
			this.tokenTimeToLive = value;
			return this;
		}

		/** Sets {@link AuthOptions#bcryptCost()}. */
		public Builder bcryptCost(int value) {
			this.bcryptCost = value;
			return this;
		}

		/** Sets {@link AuthOptions#recheckInterval()}. */
		public Builder recheckInterval(Duration value) {
			this.recheckInterval = value;
			return this;
		}

		/** Sets {@link AuthOptions#declaration()}. */
		public Builder declaration(@Nullable AuthDeclaration value) {
			this.declaration = value;
			return this;
		}

		@Override
		public AuthOptions build() {
			return new AuthOptions(this);
		}

	}

}
