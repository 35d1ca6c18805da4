package dev.kvserver.conformance.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A real etcd and the candidate have the same keys, and accept each other's JWTs. */
@Tag("real-etcd")
class TokenExchangeTests {

	@ParameterizedTest
	@ValueSource(strings = { "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
			"HS256", "HS384", "HS512" })
	void tokenOfOneServerIsValidOnTheOther(String method, @TempDir Path directory) throws Exception {
		KeyPair keys = keys(method);
		String option = "jwt,ttl=1h,sign-method=" + method + ",priv-key=" + pem(directory, "PRIVATE", keys.getPrivate())
				+ ",pub-key=" + pem(directory, "PUBLIC", keys.getPublic());
		try (ServerUnderTest reference = EtcdProcess.startFast(EtcdBinary.reference(), "--auth-token=" + option);
				ServerUnderTest candidate = Candidates.startWithTokens(option);
				Connection left = new Connection(reference.port());
				Connection right = new Connection(candidate.port())) {
			String leftToken = enableAndLogIn(left);
			String rightToken = enableAndLogIn(right);
			Call put = Call.of(KVGrpc.getPutMethod(),
					PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
			assertThat(left.with(rightToken).run(put)).matches(Outcome::isOk);
			assertThat(right.with(leftToken).run(put)).matches(Outcome::isOk);
		}
	}

	/** For HMAC, the text of the private key is the secret. */
	private static KeyPair keys(String method) throws GeneralSecurityException {
		if (method.startsWith("ES")) {
			KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
			generator.initialize(method.equals("ES512") ? 521 : Integer.parseInt(method.substring(2)));
			return generator.generateKeyPair();
		}
		return KeyPairGenerator.getInstance(method.matches("[RP]S.*") ? "RSA" : "Ed25519").generateKeyPair();
	}

	private static Path pem(Path directory, String kind, Key key) throws IOException {
		return Files.writeString(directory.resolve(kind), "-----BEGIN " + kind + " KEY-----\n"
				+ Base64.getMimeEncoder().encodeToString(key.getEncoded()) + "\n-----END " + kind + " KEY-----\n");
	}

	private static String enableAndLogIn(Connection server) {
		server.run(Call.of(AuthGrpc.getUserAddMethod(),
				AuthUserAddRequest.newBuilder().setName("root").setPassword("root").build()));
		server.run(Call.of(AuthGrpc.getUserGrantRoleMethod(),
				AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()));
		server.run(Call.of(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()));
		Outcome login = server.run(Call.of(AuthGrpc.getAuthenticateMethod(),
				AuthenticateRequest.newBuilder().setName("root").setPassword("root").build()));
		return ((AuthenticateResponse) login.message()).getToken();
	}

}
