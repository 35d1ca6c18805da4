package dev.kvserver.v2.internal;

import com.google.common.base.Splitter;
import com.google.common.primitives.UnsignedLongs;
import dev.kvserver.server.extension.KvHttpRequest;

/** A valid request of the keys API. Its parameters are checked in etcd's order. */
final class KeysRequest {

	/** The longest time to live of a lease, 285 years. */
	static final long MAX_TTL = 9_000_000_000L;

	/** Limits the size of a write, which can repeat the path for each parent. */
	private static final int MAX_PATH_BYTES = 4096;

	final String path;

	final Action action;

	/** Whether the server chooses a name in the directory of the path. */
	final boolean ordered;

	final String value;

	/** Empty for no condition. */
	final String prevValue;

	/** Unsigned; 0 for no condition. */
	final long prevIndex;

	/** 0 for the next index. */
	final long waitIndex;

	/** Seconds, negative for none. */
	final long ttl;

	final boolean recursive;

	final boolean wait;

	final boolean dir;

	final boolean quorum;

	final boolean stream;

	final boolean noValueOnSuccess;

	final boolean refresh;

	KeysRequest(KvHttpRequest request) {
		Form form = new Form(request);
		this.prevIndex = form.number("prevIndex", V2Error.INVALID_INDEX);
		this.waitIndex = UnsignedLongs.min(form.number("waitIndex", V2Error.INVALID_INDEX), Long.MAX_VALUE);
		this.recursive = form.flag("recursive");
		// Nodes are always sorted.
		form.flag("sorted");
		this.wait = form.flag("wait");
		this.dir = form.flag("dir");
		this.quorum = form.flag("quorum");
		this.stream = form.flag("stream");
		if (this.wait && !request.method().equals("GET")) {
			throw V2Error.INVALID_FIELD.of("\"wait\" can only be used with GET requests", 0);
		}
		this.prevValue = form.text("prevValue");
		if (form.has("prevValue") && this.prevValue.isEmpty()) {
			throw V2Error.PREV_VALUE_REQUIRED.of("\"prevValue\" cannot be empty", 0);
		}
		this.noValueOnSuccess = form.flag("noValueOnSuccess");
		this.ttl = form.text("ttl").isEmpty() ? -1
				: UnsignedLongs.min(form.number("ttl", V2Error.INVALID_TTL), MAX_TTL);
		this.action = action(request.method(), form, this.prevIndex != 0 || !this.prevValue.isEmpty());
		this.value = form.text("value");
		boolean refreshes = form.flag("refresh", "refresh");
		if (refreshes && !this.value.isEmpty()) {
			throw V2Error.REFRESH_WITH_VALUE.of("A value was provided on a refresh", 0);
		}
		if (refreshes && this.ttl < 0) {
			throw V2Error.REFRESH_WITHOUT_TTL.of("No TTL value set", 0);
		}
		this.refresh = refreshes && this.action != Action.CREATE;
		this.ordered = request.method().equals("POST");
		this.path = path(request.target(), this.ordered);
	}

	private static Action action(String method, Form form, boolean compares) {
		boolean exists = form.flag("prevExist", "prevExist");
		Action plain = exists ? Action.UPDATE : Action.SET;
		Action overwrite = compares ? Action.COMPARE_AND_SWAP : plain;
		return switch (method) {
			case "PUT" -> (form.has("prevExist") && !exists) ? Action.CREATE : overwrite;
			case "POST" -> Action.CREATE;
			case "DELETE" -> compares ? Action.COMPARE_AND_DELETE : Action.DELETE;
			default -> Action.GET;
		};
	}

	/** Encoded dots and slashes count as plain ones, but never leave the root. */
	private static String path(String target, boolean ordered) {
		String decoded = Form.decode(target.split("\\?", 2)[0].replace("+", "%2B")).substring("/v2/keys".length());
		StringBuilder path = new StringBuilder();
		for (String name : Splitter.on('/').omitEmptyStrings().split(decoded)) {
			if (name.equals("..")) {
				path.setLength(Math.max(0, path.lastIndexOf("/")));
			}
			else if (!name.equals(".")) {
				path.append('/').append(name);
			}
		}
		if (path.length() > MAX_PATH_BYTES || !KeyLayout.isPath(path + (ordered ? "/0" : ""))) {
			throw V2Error.INVALID_FIELD.of("a key has at most %s bytes and %s levels, and no null byte"
				.formatted(MAX_PATH_BYTES, KeyLayout.MAX_DEPTH), 0);
		}
		return path.toString();
	}

}
