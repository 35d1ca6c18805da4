package dev.kvserver.spring.boot.autoconfigure;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.interceptor.PrincipalMapping;
import org.springframework.boot.convert.DurationUnit;

/**
 * Authentication properties of the embedded server.
 */
public class AuthProperties {

	/**
	 * Type of the authentication tokens: 'simple', or 'jwt' followed by its
	 * comma-separated options, for example
	 * 'jwt,sign-method=RS256,priv-key=private.pem,ttl=5m' (etcd: --auth-token).
	 */
	private String token = "simple";

	/**
	 * Time after which an unused simple token expires (etcd: --auth-token-ttl).
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration tokenTtl = Duration.ofMinutes(5);

	/**
	 * Cost of the bcrypt algorithm that hashes passwords, from 4 to 31 (etcd:
	 * --bcrypt-cost).
	 */
	private int bcryptCost = 10;

	/**
	 * Users of the server as whom callers act that Spring Security has authenticated.
	 * Each entry has a 'user', and the 'name' or an 'authority' of the principal. The
	 * first matching entry counts.
	 */
	private List<PrincipalMapping> principals = new ArrayList<>();

	public List<PrincipalMapping> getPrincipals() {
		return this.principals;
	}

	public void setPrincipals(List<PrincipalMapping> principals) {
		this.principals = principals;
	}

	public String getToken() {
		return this.token;
	}

	public void setToken(String token) {
		this.token = token;
	}

	public Duration getTokenTtl() {
		return this.tokenTtl;
	}

	public void setTokenTtl(Duration tokenTtl) {
		this.tokenTtl = tokenTtl;
	}

	public int getBcryptCost() {
		return this.bcryptCost;
	}

	public void setBcryptCost(int bcryptCost) {
		this.bcryptCost = bcryptCost;
	}

	AuthOptions options() {
		return OptionsMapper.of("kv.server.auth", AuthOptions.DEFAULTS)
			.set("token", this.token, (options, value) -> verified(options.withToken(value)))
			.set("token-ttl", this.tokenTtl, AuthOptions::withTokenTtl)
			.set("bcrypt-cost", this.bcryptCost, AuthOptions::withBcryptCost)
			.get();
	}

	/** Reads the key files, so that an error is reported with the property. */
	private static AuthOptions verified(AuthOptions options) {
		KvServer.verifyKeys(KvServerOptions.builder().auth(options).build());
		return options;
	}

}
