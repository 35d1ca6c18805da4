package dev.kvserver.server.internal.store.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.function.LongSupplier;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.kvserver.api.EtcdError;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens that contain the user and the auth revision. The server does not store
 * them: they are valid until they expire, or until users and roles change. Corresponds to
 * etcd's {@code auth/jwt.go}.
 */
public final class JwtTokens implements TokenProvider {

	/** Longer tokens are rejected before the signature is verified. */
	private static final int LENGTH_MAX = 8 << 10;

	private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

	private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

	private final JwtOptions options;

	private final LongSupplier epochSeconds;

	private final String header;

	JwtTokens(JwtOptions options, LongSupplier epochSeconds) {
		this.options = options;
		this.epochSeconds = epochSeconds;
		this.header = encode("{\"alg\":\"" + options.algorithm().headerName() + "\",\"typ\":\"JWT\"}");
	}

	private static String encode(String json) {
		return ENCODER.encodeToString(json.getBytes(StandardCharsets.UTF_8));
	}

	@Override
	public @Nullable AuthInfo find(String token, long revision) {
		try {
			String[] parts = token.split("\\.", -1);
			if (parts.length != 3 || token.length() > LENGTH_MAX || !isSigned(token, parts)) {
				return null;
			}
			return caller(decode(parts[1]));
		}
		catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException | JsonParseException
				| UnsupportedOperationException ex) {
			// Clients can send anything, so this is not logged.
			return null;
		}
	}

	private boolean isSigned(String token, String[] parts) throws GeneralSecurityException {
		JsonElement algorithm = decode(parts[0]).get("alg");
		if (algorithm == null || !algorithm.getAsString().equals(this.options.algorithm().headerName())) {
			return false;
		}
		byte[] content = token.substring(0, token.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII);
		return this.options.algorithm().verify(this.options.keys(), content, DECODER.decode(parts[2]));
	}

	private static JsonObject decode(String part) {
		return JsonParser.parseString(new String(DECODER.decode(part), StandardCharsets.UTF_8)).getAsJsonObject();
	}

	private @Nullable AuthInfo caller(JsonObject claims) {
		if (claims.get("username") instanceof JsonPrimitive user && user.isString()
				&& claims.get("revision") instanceof JsonPrimitive revision && revision.isNumber()
				&& isCurrent(claims)) {
			return new AuthInfo(user.getAsString(), (long) revision.getAsDouble());
		}
		return null;
	}

	private boolean isCurrent(JsonObject claims) {
		long now = this.epochSeconds.getAsLong();
		JsonElement expires = claims.get("exp");
		JsonElement starts = claims.get("nbf");
		return (expires == null || now < expires.getAsDouble()) && (starts == null || now >= starts.getAsDouble());
	}

	@Override
	public String login(String user, String random, long index) {
		return "";
	}

	@Override
	public String issue(String user, long revision, String registered) {
		if (!this.options.keys().canSign()) {
			throw EtcdError.TOKEN_VERIFY_ONLY.exception();
		}
		JsonObject claims = new JsonObject();
		claims.addProperty("exp", this.epochSeconds.getAsLong() + this.options.ttl().toSeconds());
		claims.addProperty("revision", revision);
		claims.addProperty("username", user);
		String content = this.header + "." + encode(claims.toString());
		try {
			byte[] signature = this.options.algorithm()
				.sign(this.options.keys(), content.getBytes(StandardCharsets.US_ASCII));
			return content + "." + ENCODER.encodeToString(signature);
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("A token cannot be signed", ex);
		}
	}

	@Override
	public void invalidate(String user) {
		// The change of the user makes the revision in its tokens outdated.
	}

	@Override
	public void invalidateAll() {
		// Disabling auth makes the revision in all tokens outdated.
	}

	@Override
	public void tick() {
		// Tokens contain their expiration time.
	}

}
