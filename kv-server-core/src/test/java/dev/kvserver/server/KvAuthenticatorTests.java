package dev.kvserver.server;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.extension.KvServerExtensions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** An application with its own tokens. */
@Timeout(300)
class KvAuthenticatorTests {

	private static final Metadata.Key<String> OWN_TOKEN = Metadata.Key.of("ownToken", Metadata.ASCII_STRING_MARSHALLER);

	private final AuthServer server = AuthServer.open(KvServerExtensions.builder().authenticator((call, headers) -> {
		String ownToken = headers.get(OWN_TOKEN);
		if ("damaged".equals(ownToken)) {
			throw new IllegalStateException("cannot be read");
		}
		return ownToken;
	}).build());

	@BeforeEach
	void enable() {
		this.server.addUser("ann");
		this.server.grant("ann", Permission.Type.READWRITE, "a", "b");
		this.server.enable();
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void callerHasThePermissionsOfTheReturnedUser() {
		assertThat(put(ownToken("ann"), "a1").isOk()).isTrue();
		assertThat(put(ownToken("ann"), "b1").getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
		assertThat(put(ownToken("root"), "b1").isOk()).isTrue();
	}

	@Test
	void unknownUserHasNoPermissions() {
		assertThat(put(ownToken("mallory"), "a1").isOk()).isFalse();
	}

	@Test
	void callerWithoutACustomTokenNeedsAnEtcdToken() {
		assertThat(put(this.server.anonymous(), "a1").isOk()).isFalse();
		assertThat(put(this.server.login("ann"), "a1").isOk()).isTrue();
	}

	@Test
	void exceptionRejectsTheCallEvenWithAValidToken() {
		Metadata both = new Metadata();
		both.put(OWN_TOKEN, "damaged");
		both.put(AuthServer.TOKEN, this.server.token("root", "root"));
		Status status = put(this.server.with(both), "a1");
		assertThat(status.getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
		assertThat(status.getDescription()).isEqualTo("etcdserver: invalid auth token");
	}

	@Test
	void authenticatorAppliesToStreams() {
		WatchRequest denied = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("b1")))
			.build();
		assertThat(WatchGrpc.newBlockingV2Stub(ownToken("ann")).watch()).satisfies((call) -> {
			call.write(denied);
			assertThat(call.read().getCancelReason()).contains("permission denied");
			call.cancel("done", null);
		});
	}

	private Channel ownToken(String name) {
		Metadata headers = new Metadata();
		headers.put(OWN_TOKEN, name);
		return this.server.with(headers);
	}

	private static Status put(Channel caller, String key) {
		return AuthServer.call(caller, KVGrpc.getPutMethod(),
				PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
	}

}
