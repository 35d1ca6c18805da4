package dev.kvserver.server.internal.service.rpc;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

/**
 * Formats requests for {@link CallAudit} and {@link SlowCalls}, without values and
 * passwords. Only the fields listed here are included, so that new ones are omitted by
 * default.
 */
final class AuditText {

	private static final int LENGTH_MAX = 2_048;

	private static final Set<String> FIELDS = Set.of("key", "range_end", "lease", "ID", "TTL", "revision", "physical",
			"name", "user", "role", "perm", "permType", "peerURLs", "isLearner", "targetID", "action", "memberID",
			"alarm", "version", "leader", "success", "failure", "request_range", "request_put", "request_delete_range",
			"request_txn", "limit", "sort_order", "sort_target", "serializable", "keys_only", "count_only");

	private final StringBuilder text = new StringBuilder();

	private AuditText() {
	}

	/** The fields of a request, each one after a space. */
	static String of(Message request) {
		AuditText text = new AuditText();
		text.fields(request);
		return text.isFull() ? text.text.substring(0, LENGTH_MAX) + "..." : text.text.toString();
	}

	/** Quotes and escapes a text from outside, so that it stays on one line. */
	static String quote(String any) {
		AuditText text = new AuditText();
		text.bytes(ByteString.copyFromUtf8(any));
		return text.text.toString();
	}

	private void fields(Message message) {
		for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
			String name = field.getKey().getName();
			if (FIELDS.contains(name) && !isFull()) {
				this.text.append(' ').append(name).append('=');
				value(field.getValue());
			}
		}
	}

	private boolean isFull() {
		return this.text.length() > LENGTH_MAX;
	}

	private void value(Object value) {
		if (value instanceof Message message) {
			this.text.append('{');
			fields(message);
			this.text.append(" }");
		}
		else if (value instanceof List<?> list) {
			for (int i = 0; i < list.size() && !isFull(); i++) {
				value(list.get(i));
			}
		}
		else if (value instanceof ByteString bytes) {
			bytes(bytes);
		}
		else if (value instanceof String string) {
			bytes(ByteString.copyFrom(string, StandardCharsets.UTF_8));
		}
		else {
			this.text.append(value);
		}
	}

	private void bytes(ByteString bytes) {
		this.text.append('"');
		for (int i = 0; i < bytes.size() && !isFull(); i++) {
			int octet = bytes.byteAt(i) & 0xff;
			if (octet < ' ' || octet > '~' || octet == '"' || octet == '\\') {
				this.text.append("\\x")
					.append(Character.forDigit(octet >> 4, 16))
					.append(Character.forDigit(octet & 15, 16));
			}
			else {
				this.text.append((char) octet);
			}
		}
		this.text.append('"');
	}

}
