package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@code kv.server.auth.principals}, which maps callers that Spring Security
 * has authenticated to a user of the server.
 */
public class PrincipalMapping {

	/**
	 * Name of the principal. Set either this or the authority.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String name;

	/**
	 * Authority that the principal has, such as 'ROLE_ADMIN' or 'SCOPE_kv'.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String authority;

	/**
	 * User of the server whose roles apply.
	 */
	@Setting(Treatment.EXACT_NAME)
	private @Nullable String user;

	public @Nullable String getName() {
		return this.name;
	}

	public void setName(@Nullable String name) {
		this.name = name;
	}

	public @Nullable String getAuthority() {
		return this.authority;
	}

	public void setAuthority(@Nullable String authority) {
		this.authority = authority;
	}

	public @Nullable String getUser() {
		return this.user;
	}

	public void setUser(@Nullable String user) {
		this.user = user;
	}

}
