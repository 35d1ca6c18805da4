package dev.kvserver.v2.internal;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Makes calls as the user of a request. It only logs in when the server asks for it. */
final class UserCalls {

	private final ServiceCalls calls;

	private final BasicLogins logins;

	private final @Nullable AuthenticateRequest credentials;

	private final String address;

	private String token;

	private ResponseHeader header = ResponseHeader.getDefaultInstance();

	UserCalls(KvHttpRequest query, ServiceCalls calls, BasicLogins logins) {
		this.calls = calls;
		this.logins = logins;
		this.address = (query.remoteAddress() instanceof InetSocketAddress client)
				? client.getAddress().getHostAddress() : "";
		this.credentials = BasicLogins.credentials(query.header("authorization"));
		this.token = (this.credentials != null) ? logins.token(this.credentials, this.address) : "";
		if (!this.token.isEmpty()) {
			calls.useToken(this.token);
		}
	}

	<Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request) {
		try {
			return this.calls.call(method, request);
		}
		catch (StatusRuntimeException ex) {
			if (this.credentials == null || !is(ex, EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION)) {
				throw ex;
			}
			this.token = this.logins.renew(this.credentials, this.address, this.token, this.calls);
			this.calls.useToken(this.token);
			return this.calls.call(method, request);
		}
	}

	TxnResponse txn(TxnRequest request) {
		TxnResponse response = call(KVGrpc.getTxnMethod(), request);
		this.header = response.getHeader();
		return response;
	}

	/** The header of the last transaction; empty before the first one. */
	ResponseHeader header() {
		return this.header;
	}

	static String text(StatusRuntimeException failure) {
		return Objects.requireNonNullElse(failure.getStatus().getDescription(), failure.getStatus().getCode().name());
	}

	static boolean is(StatusRuntimeException failure, EtcdError... errors) {
		return Stream.of(errors).map(EtcdError::text).anyMatch(text(failure)::equals);
	}

	/** Throws the failure again unless it is this error. */
	static void tolerate(StatusRuntimeException failure, EtcdError error) {
		if (!is(failure, error)) {
			throw failure;
		}
	}

	/** The text of this error continues with the prefix. */
	static boolean isPrefixFull(StatusRuntimeException failure) {
		return text(failure).startsWith(EtcdError.PREFIX_FULL.text());
	}

	static boolean isTooLarge(StatusRuntimeException failure) {
		return is(failure, EtcdError.REQUEST_TOO_LARGE, EtcdError.TOO_MANY_OPS);
	}

	/**
	 * The HTTP status for a failure that is not {@linkplain #isDenied a denial}. As in
	 * etcd, errors of the server itself have status 500, after which clients try another
	 * member.
	 */
	static int httpStatus(StatusRuntimeException failure) {
		if (is(failure, EtcdError.TOO_MANY_REQUESTS)) {
			return 429;
		}
		if (isPrefixFull(failure)) {
			return 400;
		}
		if (Stream.of("etcdserver:", "kvserver:").anyMatch(text(failure)::startsWith)) {
			return 500;
		}
		return switch (failure.getStatus().getCode()) {
			case RESOURCE_EXHAUSTED -> 429;
			case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE, NOT_FOUND, ALREADY_EXISTS -> 400;
			default -> 500;
		};
	}

	/** Whether the server or an interceptor has refused the user. */
	static boolean isDenied(StatusRuntimeException failure) {
		Status.Code code = failure.getStatus().getCode();
		return code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED || is(failure,
				EtcdError.USER_EMPTY, EtcdError.USER_NOT_FOUND, EtcdError.AUTH_FAILED, EtcdError.NO_PASSWORD_USER);
	}

}
