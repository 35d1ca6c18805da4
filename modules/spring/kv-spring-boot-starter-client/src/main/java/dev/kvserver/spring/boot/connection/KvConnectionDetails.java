package dev.kvserver.spring.boot.connection;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Details required to connect to a server. A bean of this type replaces the properties
 * {@code kv.client.endpoints}, {@code username}, {@code password} and {@code tls.bundle}.
 */
public interface KvConnectionDetails extends ConnectionDetails {

	/**
	 * The servers to connect to.
	 * @return the endpoints, each as host:port, with or without http:// or https://;
	 * empty for the embedded server or, if that is turned off, localhost:2379
	 */
	List<String> getEndpoints();

	/**
	 * The username to log in with.
	 * @return the username, or {@code null} to not log in
	 */
	default @Nullable String getUsername() {
		return null;
	}

	/**
	 * The password of the user.
	 * @return the password, or {@code null} if there is no user
	 */
	default @Nullable String getPassword() {
		return null;
	}

	/**
	 * The SSL bundle for TLS.
	 * @return the bundle, or {@code null} for none
	 */
	default @Nullable SslBundle getSslBundle() {
		return null;
	}

}
