package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;

/**
 * Authentication properties of the embedded server.
 */
public class AuthProperties {

	private static final Pattern KEY_FILE = Pattern.compile("(?<=,(?:priv|pub)-key=)[^,]+");

	/**
	 * Whether clients have to authenticate, either as a declared user or as a user that
	 * root has added. If authentication was enabled through this property, 'false'
	 * disables it again. When not set, clients can enable and disable authentication, as
	 * in etcd. In an application with Spring Security, 'false' admits all clients.
	 */
	private @Nullable Boolean enabled;

	/**
	 * Users by name, including 'root'. Each user has 'roles' and either a 'password' or a
	 * bcrypt 'password-hash'. A user who is identified by a certificate needs no
	 * password. Requires 'kv.server.auth.enabled'.
	 */
	@Setting(Treatment.MASKED)
	private Map<String, User> users = new LinkedHashMap<>();

	/**
	 * Roles by name. Each role lists the key prefixes that it can 'read' and the key
	 * prefixes that it can 'write'. Use '*' for all keys.
	 */
	private Map<String, Role> roles = new LinkedHashMap<>();

	/**
	 * Type of the authentication tokens: 'simple', or 'jwt' followed by its
	 * comma-separated options, for example
	 * 'jwt,sign-method=RS256,priv-key=private.pem,ttl=5m' (etcd: --auth-token).
	 */
	@Setting(Treatment.ORDINARY)
	private String token = "simple";

	/**
	 * Time after which an unused simple token expires (etcd: --auth-token-ttl).
	 */
	private Duration tokenTimeToLive = Duration.ofMinutes(5);

	/**
	 * Cost of the bcrypt algorithm that hashes passwords, from 4 to 31 (etcd:
	 * --bcrypt-cost).
	 */
	private int bcryptCost = 10;

	/**
	 * Pause between two checks of the open watch, lease renewal and election streams. A
	 * check asks Spring Security, the authenticator and the guards again, and ends a
	 * stream whose caller is no longer allowed. After a slow round, the pause is three
	 * times as long as the round took. Set it to 0 to turn the checks off.
	 */
	private Duration recheckInterval = Duration.ofSeconds(10);

	/**
	 * Mappings from callers that Spring Security has authenticated to users of the
	 * server. Each entry has a 'user', and either the 'name' or an 'authority' of the
	 * principal. The first matching entry wins.
	 */
	private List<PrincipalMapping> principals = new ArrayList<>();

	public List<PrincipalMapping> getPrincipals() {
		return this.principals;
	}

	public void setPrincipals(List<PrincipalMapping> principals) {
		this.principals = principals;
	}

	public @Nullable Boolean getEnabled() {
		return this.enabled;
	}

	public void setEnabled(@Nullable Boolean enabled) {
		this.enabled = enabled;
	}

	public Map<String, User> getUsers() {
		return this.users;
	}

	public void setUsers(Map<String, User> users) {
		this.users = users;
	}

	public Map<String, Role> getRoles() {
		return this.roles;
	}

	public void setRoles(Map<String, Role> roles) {
		this.roles = roles;
	}

	public String getToken() {
		return this.token;
	}

	public void setToken(String token) {
		this.token = token;
	}

	public Duration getTokenTimeToLive() {
		return this.tokenTimeToLive;
	}

	public void setTokenTimeToLive(Duration tokenTimeToLive) {
		this.tokenTimeToLive = tokenTimeToLive;
	}

	public int getBcryptCost() {
		return this.bcryptCost;
	}

	public void setBcryptCost(int bcryptCost) {
		this.bcryptCost = bcryptCost;
	}

	public Duration getRecheckInterval() {
		return this.recheckInterval;
	}

	public void setRecheckInterval(Duration recheckInterval) {
		this.recheckInterval = recheckInterval;
	}

	/**
	 * Returns what the properties declare.
	 * @return the declaration, {@code null} if {@code enabled} is not set
	 * @throws RuntimeException if a property is invalid; the message names the property
	 */
	public @Nullable AuthDeclaration declaration() {
		return AuthDeclarationMapper.declaration(this);
	}

	AuthOptions options() {
		return OptionsMapper.of("kv.server.auth", AuthOptions.builder())
			.set("token", this.token, (options, value) -> verified(options.token(withPaths(value))))
			.set("token-time-to-live", this.tokenTimeToLive, AuthOptions.Builder::tokenTimeToLive)
			.set("bcrypt-cost", this.bcryptCost, AuthOptions.Builder::bcryptCost)
			.set("recheck-interval", this.recheckInterval, AuthOptions.Builder::recheckInterval)
			.get()
			.declaration(declaration())
			.build();
	}

	private static String withPaths(String token) {
		return KEY_FILE.matcher(token)
			.replaceAll((file) -> Matcher.quoteReplacement(PathProperty.parse(file.group()).toString()));
	}

	/** Reads the key files, so that an error is reported with the property. */
	private static AuthOptions.Builder verified(AuthOptions.Builder options) {
		ServerInternals.verifyKeys(options.build());
		return options;
	}

	/**
	 * A declared user.
	 */
	public static class User {

		/**
		 * Password, at most 72 bytes.
		 */
		@Setting({ Treatment.USER_PASSWORD, Treatment.KEEPS_EMPTY })
		private @Nullable String password;

		/**
		 * Bcrypt hash of the password, in place of the password.
		 */
		@Setting({ Treatment.SECRET, Treatment.KEEPS_EMPTY })
		private @Nullable String passwordHash;

		/**
		 * Names of declared roles, or 'root' for all permissions.
		 */
		@Setting(Treatment.ORDINARY)
		private List<String> roles = new ArrayList<>();

		public @Nullable String getPassword() {
			return this.password;
		}

		public void setPassword(@Nullable String password) {
			this.password = password;
		}

		public @Nullable String getPasswordHash() {
			return this.passwordHash;
		}

		public void setPasswordHash(@Nullable String passwordHash) {
			this.passwordHash = passwordHash;
		}

		public List<String> getRoles() {
			return this.roles;
		}

		public void setRoles(List<String> roles) {
			this.roles = roles;
		}

	}

	/**
	 * A declared role.
	 */
	public static class Role {

		/**
		 * Prefixes of the keys that the role can read and watch.
		 */
		@Setting(Treatment.KEEPS_EMPTY)
		private List<String> read = new ArrayList<>();

		/**
		 * Prefixes of the keys that the role can put and delete.
		 */
		@Setting(Treatment.KEEPS_EMPTY)
		private List<String> write = new ArrayList<>();

		public List<String> getRead() {
			return this.read;
		}

		public void setRead(List<String> read) {
			this.read = read;
		}

		public List<String> getWrite() {
			return this.write;
		}

		public void setWrite(List<String> write) {
			this.write = write;
		}

	}

}
