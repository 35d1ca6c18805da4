package dev.kvserver.server.internal.store.auth;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/** The order of user and role names, which is the order of their bytes in the store. */
final class NameOrder {

	static final Comparator<String> ORDER = (left, right) -> Arrays.compareUnsigned(bytes(left), bytes(right));

	private NameOrder() {
	}

	static byte[] bytes(String name) {
		return name.getBytes(StandardCharsets.UTF_8);
	}

}
