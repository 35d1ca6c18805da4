package dev.kvserver.server.internal.store.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.internal.InvalidOptionException;
import dev.kvserver.server.internal.shared.flags.GoDuration;
import org.jspecify.annotations.Nullable;

/**
 * The options of etcd's {@code --auth-token=jwt,...}.
 *
 * @param algorithm the signature algorithm
 * @param keys the keys for that algorithm
 * @param ttl how long a token is valid
 */
record JwtOptions(JwtAlgorithm algorithm, JwtKeys keys, Duration ttl) {

	private static final Duration TTL_DEFAULT = Duration.ofMinutes(5);

	private static final List<String> KNOWN = List.of("sign-method", "pub-key", "priv-key", "ttl");

	/**
	 * Parses options and reads the key files.
	 * @param options such as {@code sign-method=RS256}, in any order
	 * @throws IllegalArgumentException if an option is invalid; the message names the
	 * option and does not contain keys
	 */
	static JwtOptions parse(List<String> options) {
		Map<String, String> values = new HashMap<>();
		for (String option : options) {
			String[] pair = option.split("=", -1);
			if (pair.length != 2 || values.put(pair[0], pair[1]) != null) {
				throw invalid(pair[0], "name=value, once");
			}
			if (!KNOWN.contains(pair[0])) {
				throw invalid(pair[0], "one of " + KNOWN);
			}
		}
		JwtAlgorithm algorithm = JwtAlgorithm.of(values.getOrDefault("sign-method", ""));
		return new JwtOptions(algorithm, keys(algorithm, values), ttl(values.getOrDefault("ttl", "")));
	}

	private static JwtKeys keys(JwtAlgorithm algorithm, Map<String, String> values) {
		byte[] privateKey = read("priv-key", values);
		byte[] publicKey = read("pub-key", values);
		if (privateKey.length == 0 && (publicKey.length == 0 || algorithm.isHmac())) {
			throw invalid(algorithm.isHmac() ? "priv-key" : "pub-key", "a key");
		}
		return JwtKeys.of(algorithm, privateKey, publicKey);
	}

	private static byte[] read(String option, Map<String, String> values) {
		String file = values.getOrDefault(option, "");
		if (file.isEmpty()) {
			return new byte[0];
		}
		try {
			return Files.readAllBytes(Path.of(file));
		}
		catch (IOException | InvalidPathException ex) {
			throw invalid(option + ": " + file, "a readable file", ex);
		}
	}

	private static Duration ttl(String text) {
		if (text.isEmpty()) {
			return TTL_DEFAULT;
		}
		try {
			Duration ttl = GoDuration.parse(text);
			if (!ttl.isNegative() && !ttl.isZero()) {
				return ttl;
			}
		}
		catch (IllegalArgumentException ex) {
			// Rejected below.
		}
		throw invalid("ttl", "a duration such as 5m or 1h30m");
	}

	static InvalidOptionException invalid(String option, String expected) {
		return invalid(option, expected, null);
	}

	static InvalidOptionException invalid(String option, String expected, @Nullable Throwable cause) {
		return new InvalidOptionException("auth.token", "auth.token " + option, expected, cause);
	}

}
