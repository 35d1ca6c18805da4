package dev.kvserver.server.internal.service.interceptor;

import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;

/**
 * Formats requests for the audit log and {@link SlowCallLogger}, without values and
 * passwords. Only the fields listed here are included, so that new ones are omitted by
 * default.
 */
public final class RequestText {

	private static final int MAX_LENGTH = 4_096;

	private static final Set<String> KEYS = Set.of("key", "range_end", "leader", "success", "failure");

	private static final Set<String> FIELDS = Set.of("key", "range_end", "lease", "ID", "TTL", "revision", "physical",
			"name", "user", "role", "perm", "permType", "peerURLs", "isLearner", "targetID", "action", "memberID",
			"alarm", "version", "leader", "success", "failure", "request_range", "request_put", "request_delete_range",
			"request_txn", "limit", "sort_order", "sort_target", "serializable", "keys_only", "count_only");

	private final StringBuilder text = new StringBuilder();

	private RequestText() {
	}

	/**
	 * Formats the fields of a request, each preceded by a space. A long text is
	 * truncated.
	 */
	static String of(Message request) {
		return of(request, Set.of());
	}

	/** Formats a request without the keys that it reads and writes. */
	public static String withoutKeys(Message request) {
		return of(request, (request instanceof AuthRoleRevokePermissionRequest) ? Set.of() : KEYS);
	}

	private static String of(Message request, Set<String> omitted) {
		RequestText text = new RequestText();
		text.fields(request, omitted);
		return text.isFull() ? text.text + "..." : text.text.toString();
	}

	/** Quotes untrusted bytes with the marks of the audit log. */
	public static String quote(ByteString bytes) {
		return Text.quote(bytes, "\"");
	}

	private void fields(Message message, Set<String> omitted) {
		for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
			String name = field.getKey().getName();
			if (FIELDS.contains(name) && !omitted.contains(name) && !isFull()) {
				this.text.append(' ').append(name).append('=');
				value(field.getValue());
			}
		}
	}

	private boolean isFull() {
		return this.text.length() > MAX_LENGTH;
	}

	private void value(Object value) {
		switch (value) {
			case Message message -> {
				this.text.append('{');
				fields(message, Set.of());
				this.text.append(" }");
			}
			case List<?> list -> {
				for (int i = 0; i < list.size() && !isFull(); i++) {
					value(list.get(i));
				}
			}
			case ByteString bytes -> this.text.append(quote(bytes));
			case String string -> value(ByteString.copyFromUtf8(string));
			default -> this.text.append(value);
		}
	}

}
