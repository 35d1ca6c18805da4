package dev.kvserver.v2.internal;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;

/** The errors of the keys API, with etcd's codes, statuses and messages. */
enum V2Error {

	KEY_NOT_FOUND(100, 404, "Key not found"),

	COMPARE_FAILED(101, 412, "Compare failed"),

	NOT_A_FILE(102, 403, "Not a file"),

	NOT_A_DIRECTORY(104, 400, "Not a directory"),

	KEY_EXISTS(105, 412, "Key already exists"),

	ROOT_READ_ONLY(107, 400, "Root is read only"),

	DIRECTORY_NOT_EMPTY(108, 403, "Directory not empty"),

	UNAUTHORIZED(110, 401, "The request requires user authentication"),

	PREV_VALUE_REQUIRED(201, 400, "PrevValue is Required in POST form"),

	INVALID_TTL(202, 400, "The given TTL in POST form is not a number"),

	INVALID_INDEX(203, 400, "The given index in POST form is not a number"),

	INVALID_FIELD(209, 400, "Invalid field"),

	INVALID_FORM(210, 400, "Invalid POST form"),

	REFRESH_WITH_VALUE(211, 400, "Value provided on refresh"),

	REFRESH_WITHOUT_TTL(212, 400, "A TTL must be provided on refresh"),

	INTERNAL(300, 500, "Raft Internal Error"),

	/** etcd has no code for it, and clients only know those of etcd. */
	TOO_MANY_REQUESTS(300, 429, "Too Many Requests"),

	/** etcd has no code for it either. Its status keeps clients from trying again. */
	PREFIX_FULL(300, 400, "The prefix is full"),

	INDEX_CLEARED(401, 400, "The event in requested index is outdated and cleared");

	/** A cause can quote values of any size. */
	static final int MAX_CAUSE_BYTES = 16 << 10;

	private final int code;

	private final int status;

	private final String message;

	V2Error(int code, int status, String message) {
		this.code = code;
		this.status = status;
		this.message = message;
	}

	/** The error for a call that has failed. */
	static V2Exception of(StatusRuntimeException failure) {
		if (UserCalls.isDenied(failure)) {
			return UNAUTHORIZED.of("Insufficient credentials", 0);
		}
		V2Error error = switch (UserCalls.httpStatus(failure)) {
			case 400 -> UserCalls.isPrefixFull(failure) ? PREFIX_FULL : INVALID_FIELD;
			case 429 -> TOO_MANY_REQUESTS;
			default -> UserCalls.isTooLarge(failure) ? INVALID_FORM : INTERNAL;
		};
		return error.of(KeyLayout.text(ByteString.copyFromUtf8(UserCalls.text(failure))), 0);
	}

	/** The index is that of the store, or 0 if it was not read. */
	V2Exception of(String cause, long index) {
		JsonObject json = new JsonObject();
		json.addProperty("errorCode", this.code);
		json.addProperty("message", this.message);
		if (!cause.isEmpty()) {
			json.addProperty("cause",
					KeyLayout.bytes(cause.substring(0, Math.min(cause.length(), MAX_CAUSE_BYTES))).toStringUtf8());
		}
		json.addProperty("index", index);
		return new V2Exception(Replies.json(this.status, json).with(Replies.INDEX, Long.toString(index)));
	}

}
