package dev.kvserver.server.internal.transport.port;

import java.nio.charset.StandardCharsets;

import com.google.common.base.Utf8;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http2.HeaderField;
import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Head;
import dev.kvserver.server.internal.transport.http2.RepeatedField;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC interpretation of a request's head. Requests with equal heads on a connection
 * share one instance. As in grpc-go, a request that is not a valid call is rejected with
 * both an HTTP status and a gRPC status.
 */
final class GrpcHead {

	private static final String TYPE = "application/grpc";

	private static final String CONTENT_TYPE = "content-type";

	private static final String GZIP = "gzip";

	private static final String IDENTITY = "identity";

	private final Http2Head head;

	private final @Nullable GrpcMethod<?, ?> method;

	/** The name of the message compression, or an empty string if there is none. */
	private String encoding = "";

	private String responseType = TYPE;

	private CallMetrics.ClientVersion version;

	private boolean versionIsText = true;

	private boolean grpcType;

	private int httpStatus = 200;

	private @Nullable Status refusal;

	private @Nullable Metadata metadata;

	/**
	 * Whether a call with this head, and therefore with the same credentials, has been
	 * authenticated.
	 */
	private boolean loggedIn;

	GrpcHead(Http2Head head, GrpcMethods methods) {
		this.head = head;
		this.method = methods.find(head.path());
		this.version = methods.calls().unknownVersion();
		String invalidType = "";
		boolean valid = false;
		String malformed = null;
		boolean versionSeen = false;
		int hosts = 0;
		for (int i = 0; i < head.fieldCount(); i++) {
			HeaderField field = head.field(i);
			String value = field.value();
			switch (field.name()) {
				case CONTENT_TYPE -> {
					this.grpcType |= value.contains(TYPE);
					if (isGrpc(value)) {
						valid = true;
						this.responseType = responseType(value);
					}
					else {
						invalidType = value;
					}
				}
				case "grpc-encoding" -> this.encoding = value.equals(IDENTITY) ? "" : value;
				case "host" -> hosts++;
				case "client-api-version" -> {
					if (!versionSeen) {
						versionSeen = true;
						setVersion(value, methods.calls());
					}
				}
				default -> malformed = (malformed != null) ? malformed : malformed(field);
			}
		}
		refuse(valid, invalidType, malformed, hosts);
		if (this.refusal == null) {
			refuseCall(methods);
		}
	}

	private void setVersion(String value, CallMetrics calls) {
		byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
		this.version = calls.version(bytes);
		this.versionIsText = Utf8.isWellFormed(bytes);
	}

	private static @Nullable String malformed(HeaderField field) {
		if (!field.name().endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
			return null;
		}
		int at = BinaryValue.malformedAt(field.value());
		return (at < 0) ? null : "malformed binary metadata " + HeaderText.quoted(field.value()) + " in header "
				+ HeaderText.quoted(field.name()) + ": illegal base64 data at input byte " + at;
	}

	/**
	 * Rejects a request that is not a valid gRPC call. The checks run in the same order
	 * as in grpc-go.
	 */
	private void refuse(boolean validType, String invalidType, @Nullable String malformed, int hosts) {
		if (hosts > 1) {
			refuse(400, Status.INTERNAL, "num values of :authority: " + (this.head.authority().isEmpty() ? 0 : 1)
					+ ", num values of host: " + hosts + ", both must only have 1 value as per HTTP/2 spec");
		}
		else if (!validType) {
			refuse(415, Status.INVALID_ARGUMENT, "invalid gRPC request content-type " + HeaderText.quoted(invalidType));
		}
		else if (malformed != null) {
			refuse(400, Status.INTERNAL, malformed);
		}
		else if (this.head.authority().isEmpty() && hosts == 0) {
			refuse(400, Status.INTERNAL, "no host or :authority header present");
		}
		else if (!this.head.method().equals("POST")) {
			refuse(405, Status.INTERNAL, "Received a HEADERS frame with :method "
					+ HeaderText.quoted(this.head.method()) + " which should be POST");
		}
	}

	/** Rejects a well-formed call that is not supported. */
	private void refuseCall(GrpcMethods methods) {
		if (this.method == null) {
			this.refusal = methods.missing(this.head.path());
		}
		else if (isCompressed() && !isGzip()) {
			refuse(200, Status.UNIMPLEMENTED,
					"grpc: Decompressor is not installed for grpc-encoding " + HeaderText.quoted(this.encoding));
		}
	}

	private void refuse(int status, Status code, String text) {
		this.httpStatus = status;
		this.refusal = code.withDescription(text);
	}

	private static boolean isGrpc(String type) {
		return type.startsWith(TYPE) && (type.length() == TYPE.length() || type.charAt(TYPE.length()) == '+'
				|| type.charAt(TYPE.length()) == ';');
	}

	private static String responseType(String type) {
		int subtype = TYPE.length() + 1;
		return (type.length() <= subtype) ? TYPE : TYPE + "+" + type.substring(subtype);
	}

	/** Why the request is rejected, {@code null} if it is not. */
	@Nullable Status refusal() {
		return this.refusal;
	}

	/** Whether the request is only rejected temporarily, and may succeed later. */
	boolean isRefusedForNow() {
		return this.refusal != null && this.refusal.getCode() == Status.Code.UNAVAILABLE;
	}

	int httpStatus() {
		return this.httpStatus;
	}

	/**
	 * Whether the request's content type contains {@code application/grpc}, even if the
	 * type is not valid.
	 */
	boolean hasGrpcType() {
		return this.grpcType;
	}

	/** Whether the client is not a gRPC client and expects a response body. */
	boolean expectsText() {
		return !this.grpcType && !this.head.method().equals("HEAD");
	}

	@SuppressWarnings("NullAway") // only called if the request is not rejected
	GrpcMethod<?, ?> method() {
		return this.method;
	}

	/** The name under which the client addresses the server. */
	String authority() {
		return this.head.authority();
	}

	CallMetrics.ClientVersion version() {
		return this.version;
	}

	boolean versionIsText() {
		return this.versionIsText;
	}

	int heapBytes() {
		return this.head.heapBytes();
	}

	boolean isLoggedIn() {
		return this.loggedIn;
	}

	void setLoggedIn() {
		this.loggedIn = true;
	}

	boolean isCompressed() {
		return !this.encoding.isEmpty();
	}

	boolean isGzip() {
		return this.encoding.equals(GZIP);
	}

	void writeType(HpackEncoder fields) {
		if (this.responseType.equals(TYPE)) {
			fields.add(RepeatedField.GRPC);
		}
		else {
			fields.add(CONTENT_TYPE, this.responseType);
		}
	}

	/**
	 * Returns the request's metadata. Each call gets a copy, since interceptors may
	 * change it.
	 */
	Metadata metadata() {
		if (this.metadata == null) {
			this.metadata = MetadataFields.of(this.head);
		}
		Metadata copy = new Metadata();
		copy.merge(this.metadata);
		return copy;
	}

}
