package dev.kvserver.raft.internal.forwarding;

import java.nio.charset.StandardCharsets;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.auth.CredentialsReader;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Credentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/**
 * What a replica tells a member about the client whose call it forwards. The replica
 * writes new metadata, so a client cannot forge the report with its own headers.
 *
 * @param token the token, which the member verifies; {@code null} for none
 * @param user the user from a certificate or the authenticator, which the member trusts;
 * {@code null} for none
 */
public record ReportedCaller(@Nullable String token, @Nullable String user) {

	/** Returns the user of the call, or an empty string while auth is disabled. */
	public static final MethodDescriptor<Empty, StringValue> IDENTIFY = MethodDescriptor
		.newBuilder(ProtoUtils.marshaller(Empty.getDefaultInstance()),
				ProtoUtils.marshaller(StringValue.getDefaultInstance()))
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("replicapb.Callers/Identify")
		.build();

	/** The service of {@link #IDENTIFY}, which is only on the peer port. */
	public static final ServiceDescriptor SERVICE = new ServiceDescriptor("replicapb.Callers", IDENTIFY);

	static final ReportedCaller ANONYMOUS = new ReportedCaller(null, null);

	private static final Metadata.Key<String> CLIENT_HEADER = Metadata.Key.of("kv-client",
			Metadata.ASCII_STRING_MARSHALLER);

	private static final Metadata.Key<byte[]> USER = Metadata.Key.of("kv-user-bin", Metadata.BINARY_BYTE_MARSHALLER);

	/** Several times the longest token that a member issues. */
	private static final int MAX_TOKEN_LENGTH = 8 << 10;

	/**
	 * Creates the report. A token that cannot be sent in a header is invalid anyway, and
	 * is replaced by an empty token.
	 */
	static ReportedCaller of(Credentials credentials) {
		String token = credentials.token();
		if (token == null) {
			return new ReportedCaller(null, credentials.commonName());
		}
		boolean fit = token.length() <= MAX_TOKEN_LENGTH && token.chars().allMatch((each) -> each > ' ' && each <= '~');
		return new ReportedCaller(fit ? token : "", null);
	}

	/** Returns new metadata for a call to a member. */
	public Metadata headers() {
		Metadata headers = new Metadata();
		headers.put(CLIENT_HEADER, "true");
		if (this.token != null) {
			headers.put(CredentialsReader.TOKEN, this.token);
		}
		if (this.user != null) {
			headers.put(USER, this.user.getBytes(StandardCharsets.UTF_8));
		}
		return headers;
	}

	/**
	 * Whether a call on the peer port was forwarded for a client, rather than made by the
	 * replica itself.
	 */
	public static boolean isIn(Metadata headers) {
		return headers.containsKey(CLIENT_HEADER);
	}

	/**
	 * Returns the interceptor for forwarded client calls, which must only be used on the
	 * peer port. It ignores the connection's certificate, which identifies the replica
	 * and not the client.
	 */
	public static AuthInterceptor interceptor(AuthStore auth) {
		return new AuthInterceptor(auth, (call) -> null).withUsers((call, headers) -> {
			byte[] user = headers.get(USER);
			return (user != null) ? new String(user, StandardCharsets.UTF_8) : null;
		});
	}

	/** Returns the implementation of {@link #SERVICE}. */
	public static ServerServiceDefinition service(Authorizer authorizer) {
		return ServerServiceDefinition.builder(SERVICE)
			.addMethod(IDENTIFY, ServerCalls.asyncUnaryCall((request, observer) -> {
				try {
					observer.onNext(StringValue.of(authorizer.identify(authorizer.ofCall()).user()));
					observer.onCompleted();
				}
				catch (EtcdException ex) {
					observer.onError(Statuses.of(ex));
				}
			}))
			.build();
	}

	/** Omits the token. */
	@Override
	public String toString() {
		return Credentials.of(this.token, this.user).toString();
	}

}
