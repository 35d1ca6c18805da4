package dev.kvserver.spring.boot.test;

import java.util.List;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.jspecify.annotations.Nullable;

/** How the application connects to the servers of a test. */
final class TestConnectionDetails implements KvConnectionDetails, DefaultSecret {

	private final List<String> endpoints;

	private final @Nullable String username;

	private final @Nullable String password;

	/** Without a username, the password is ignored. */
	TestConnectionDetails(List<String> endpoints, @Nullable String username, @Nullable String password) {
		this.endpoints = endpoints;
		this.username = username;
		this.password = (username != null) ? password : null;
	}

	@Override
	public List<String> getEndpoints() {
		return this.endpoints;
	}

	@Override
	public @Nullable String getUsername() {
		return this.username;
	}

	@Override
	public @Nullable String getPassword() {
		return this.password;
	}

	@Override
	public String defaultSecret() {
		return GeneratedSecrets.ofProcess();
	}

}
