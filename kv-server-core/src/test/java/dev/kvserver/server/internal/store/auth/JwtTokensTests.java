package dev.kvserver.server.internal.store.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.testing.RsaKeys;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class JwtTokensTests {

	private static final AuthState LOGIN = state(7, "hash");

	private static final AuthState LATER = state(99, "hash");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	private final AtomicLong now = new AtomicLong(1_000_000);

	@ParameterizedTest
	@ValueSource(strings = { "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA" })
	void tokensAreSignedWithThePrivateAndVerifiedWithThePublicKey(String algorithm) throws Exception {
		KeyPair keys = keys(algorithm);
		Path privateKey = pem("PRIVATE KEY", keys.getPrivate().getEncoded());
		Path publicKey = pem("PUBLIC KEY", keys.getPublic().getEncoded());
		TokenProvider signing = provider("sign-method=" + algorithm, "priv-key=" + privateKey, "pub-key=" + publicKey);
		TokenProvider verifying = provider("sign-method=" + algorithm, "pub-key=" + publicKey);
		String token = signing.issue("alice", LOGIN, "");
		assertThat(signing.find(token, LATER)).isEqualTo(new AuthInfo("alice", LATER.revision()));
		assertThat(verifying.find(token, LATER)).isEqualTo(new AuthInfo("alice", LATER.revision()));
		assertThat(verifying.find(tampered(token), LATER)).isNull();
		assertThatThrownBy(() -> verifying.issue("alice", LOGIN, "")).isSameAs(EtcdError.TOKEN_VERIFY_ONLY.exception());
	}

	@ParameterizedTest
	@ValueSource(strings = { "HS256", "HS384", "HS512" })
	void theContentOfTheFileIsTheSecretOfHmac(String algorithm) throws IOException {
		Path secret = Files.write(this.directory.resolve("secret"), new byte[] { 9, 8, 7 });
		Path other = Files.write(this.directory.resolve("other"), new byte[] { 9, 8, 6 });
		TokenProvider tokens = provider("sign-method=" + algorithm, "priv-key=" + secret);
		String token = tokens.issue("alice", LOGIN, "");
		assertThat(tokens.find(token, LATER)).isEqualTo(new AuthInfo("alice", LATER.revision()));
		assertThat(tokens.find(tampered(token), LATER)).isNull();
		assertThat(provider("sign-method=" + algorithm, "priv-key=" + other).find(token, LATER)).isNull();
	}

	/** The example of RFC 7515, appendix A.1, which has no user. */
	@Test
	void aTokenWithoutUserIsInvalid() throws IOException {
		Path secret = Files.write(this.directory.resolve("secret"), Base64.getUrlDecoder()
			.decode("AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow"));
		TokenProvider tokens = provider("sign-method=HS256", "priv-key=" + secret);
		String example = "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9"
				+ ".eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ"
				+ ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
		assertThat(tokens.find(example, LATER)).isNull();
	}

	@Test
	void aTokenExpires() throws IOException {
		TokenProvider tokens = hmac("ttl=1.5m");
		String token = tokens.issue("alice", LOGIN, "");
		this.now.addAndGet(89);
		assertThat(tokens.find(token, LATER)).isNotNull();
		this.now.incrementAndGet();
		assertThat(tokens.find(token, LATER)).isNull();
	}

	@Test
	void aTokenEndsWithItsPasswordOrItsUser() throws IOException {
		TokenProvider tokens = hmac();
		String token = tokens.issue("alice", LOGIN, "");
		assertThat(tokens.find(token, state(8, "next"))).isNull();
		assertThat(tokens.find(token, LATER.withoutUser("alice"))).isNull();
		assertThat(tokens.find(token, state(6, "previous"))).as("on a member that is behind").isNotNull();
	}

	@Test
	void aTokenOfAnotherIssuerIsValidFromItsStart() throws Exception {
		String token = JwtAlgorithm.HS256.sign(new HmacKey("secret".getBytes(StandardCharsets.UTF_8)),
				"{\"username\":\"alice\",\"revision\":7,\"nbf\":1000001}");
		assertThat(hmac().find(token, LATER)).isNull();
		this.now.incrementAndGet();
		assertThat(hmac().find(token, LATER)).isEqualTo(new AuthInfo("alice", 7));
	}

	/** A known attack: the header asks for no signature, or for another algorithm. */
	@Test
	void theTokenDoesNotChooseTheAlgorithm() throws Exception {
		KeyPair keys = keys("RS256");
		byte[] publicPem = pemText("PUBLIC KEY", keys.getPublic().getEncoded());
		Path publicKey = Files.write(this.directory.resolve("public"), publicPem);
		TokenProvider victim = provider("sign-method=RS256", "pub-key=" + publicKey);
		TokenProvider forger = provider("sign-method=HS256", "priv-key=" + publicKey);
		assertThat(victim.find(forger.issue("root", LOGIN, ""), LATER)).isNull();
		String claims = encode("{\"username\":\"root\",\"revision\":7,\"exp\":9000000000}");
		assertThat(victim.find(encode("{\"alg\":\"none\",\"typ\":\"JWT\"}") + "." + claims + ".", LATER)).isNull();
		assertThat(victim.find(encode("{\"alg\":\"RS256\"}") + "." + claims + ".", LATER)).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", ".", "..", "...", "a.b.c", "e30.e30.", "e30.e30.AAAA", "bnVsbA.bnVsbA.AAAA" })
	void malformedTokensAreInvalid(String token) throws IOException {
		assertThat(hmac().find(token, LATER)).isNull();
	}

	@Test
	void headersOfTheWrongTypeAreInvalid() throws IOException {
		String nested = "[".repeat(3_000) + "]".repeat(3_000);
		for (String header : List.of("[]", "{\"alg\":1}", "{\"alg\":" + nested + "}",
				"{\"alg\":\"HS256\",\"crit\":" + nested + "}")) {
			assertThat(hmac().find(encode(header) + ".e30.AAAA", LATER)).isNull();
		}
	}

	@Test
	void anRsaKeyContainsItsPublicKey() throws Exception {
		Path rsa = pem("PRIVATE KEY", keys("RS256").getPrivate().getEncoded());
		TokenProvider tokens = provider("sign-method=RS256", "priv-key=" + rsa);
		assertThat(tokens.find(tokens.issue("alice", LOGIN, ""), LATER))
			.isEqualTo(new AuthInfo("alice", LATER.revision()));
	}

	@Test
	void messagesNameTheInvalidOption() throws Exception {
		Path rsa = pem("PRIVATE KEY", keys("RS256").getPrivate().getEncoded());
		Path other = pem("PUBLIC KEY", RsaKeys.SECOND.getPublic().getEncoded());
		Path p384 = pem("PUBLIC KEY", keys("ES384").getPublic().getEncoded());
		assertRejected("auth.token sign-method:", "priv-key=" + rsa);
		assertRejected("auth.token sign-method: none", "sign-method=none", "priv-key=" + rsa);
		assertRejected("auth.token pub-key", "sign-method=RS256");
		assertRejected("auth.token priv-key", "sign-method=HS256", "pub-key=" + other);
		assertRejected("auth.token priv-key: /absent", "sign-method=RS256", "priv-key=/absent");
		assertRejected("auth.token priv-key (expected: a PEM file with a key for ES256, but ", "sign-method=ES256",
				"priv-key=" + rsa);
		assertRejected(
				"auth.token priv-key (expected: a PEM file with a key for RS256, but the private key is encrypted",
				"sign-method=RS256", "priv-key=" + pem("ENCRYPTED PRIVATE KEY", new byte[64]));
		assertRejected("auth.token pub-key (expected: the public key of priv-key)", "sign-method=RS256",
				"priv-key=" + rsa, "pub-key=" + other);
		assertRejected("auth.token pub-key (expected: the public key of priv-key, which only", "sign-method=EdDSA",
				"priv-key=" + pem("PRIVATE KEY", keys("EdDSA").getPrivate().getEncoded()));
		assertRejected("auth.token pub-key (expected: a PEM file with a key for ES256)", "sign-method=ES256",
				"pub-key=" + p384);
		assertRejected("auth.token ttl", "sign-method=RS256", "priv-key=" + rsa, "ttl=soon");
		assertRejected("auth.token color", "sign-method=RS256", "color=blue");
		assertRejected("auth.token sign-method", "sign-method=RS256", "sign-method=RS256");
	}

	@Test
	void keysAreNotPartOfToString() throws Exception {
		Path secret = Files.writeString(this.directory.resolve("secret"), "topsecret");
		AuthOptions options = options("sign-method=HS256", "priv-key=" + secret);
		assertThat(options + " " + TokenProvider.of(options, 1 << 20, this.now::get)).doesNotContain("topsecret");
		assertThat(Credentials.of("topsecret", null)).asString().doesNotContain("topsecret");
	}

	private static AuthState state(long revision, String passwordHash) {
		User alice = User.newBuilder()
			.setName(ByteString.copyFromUtf8("alice"))
			.setPassword(ByteString.copyFromUtf8(passwordHash))
			.build();
		return AuthState.of(true, revision, List.of(alice), List.of());
	}

	private void assertRejected(String message, String... parts) {
		assertThatIllegalArgumentException().isThrownBy(() -> provider(parts)).withMessageStartingWith(message);
	}

	private TokenProvider hmac(String... parts) throws IOException {
		Path secret = Files.writeString(this.directory.resolve("secret"), "secret");
		String[] all = Arrays.copyOf(parts, parts.length + 2);
		all[parts.length] = "sign-method=HS256";
		all[parts.length + 1] = "priv-key=" + secret;
		return provider(all);
	}

	private TokenProvider provider(String... parts) {
		return TokenProvider.of(options(parts), 1 << 20, this.now::get);
	}

	private static AuthOptions options(String... parts) {
		return AuthOptions.builder()
			.token("jwt," + String.join(",", parts))
			.tokenTimeToLive(Duration.ofMinutes(5))
			.bcryptCost(10)
			.build();
	}

	private static KeyPair keys(String algorithm) throws GeneralSecurityException {
		if (algorithm.startsWith("RS") || algorithm.startsWith("PS")) {
			return RsaKeys.FIRST;
		}
		KeyPairGenerator generator = KeyPairGenerator.getInstance(JwtAlgorithm.of(algorithm).family());
		if (algorithm.startsWith("ES")) {
			generator.initialize(new ECGenParameterSpec("secp" + JwtAlgorithm.of(algorithm).bits() + "r1"));
		}
		return generator.generateKeyPair();
	}

	private Path pem(String kind, byte[] content) throws IOException {
		return Files.write(Files.createTempFile(this.directory, "key", ".pem"), pemText(kind, content));
	}

	private static byte[] pemText(String kind, byte[] content) {
		String text = "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
				+ kind + "-----\n";
		return text.getBytes(StandardCharsets.US_ASCII);
	}

	/** Replaces the user and keeps the signature. */
	private static String tampered(String token) {
		String[] parts = token.split("\\.", -1);
		String claims = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
		return parts[0] + "." + encode(claims.replace("alice", "root")) + "." + parts[2];
	}

	private static String encode(String json) {
		return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
	}

}
