package dev.kvserver.server.internal.store.auth;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.server.options.DeclaredRole;
import org.jspecify.annotations.Nullable;

/** Converts between the prefixes that applications name and etcd's permissions. */
public final class PrefixPermissions {

	private PrefixPermissions() {
	}

	/** Returns one permission for each prefix of a role. */
	public static List<Permission> of(DeclaredRole role) {
		Map<String, Permission.Type> types = new TreeMap<>();
		role.read().forEach((prefix) -> types.put(prefix, Permission.Type.READ));
		role.write()
			.forEach(
					(prefix) -> types.merge(prefix, Permission.Type.WRITE, (read, write) -> Permission.Type.READWRITE));
		return types.entrySet().stream().map((each) -> on(each.getKey()).setPermType(each.getValue()).build()).toList();
	}

	/** Returns the prefix that a permission covers, or {@code null} for other ranges. */
	public static @Nullable String prefixOf(Permission permission) {
		ByteString key = permission.getKey();
		String prefix = (key.isEmpty() || key.equals(Keys.OPEN_END)) ? DeclaredRole.ALL_KEYS : key.toStringUtf8();
		return (key.isValidUtf8() && on(prefix).getRangeEnd().equals(permission.getRangeEnd())) ? prefix : null;
	}

	/** Returns the text with which the keys of a declared prefix start. */
	static String keyPrefix(String declared) {
		return declared.equals(DeclaredRole.ALL_KEYS) ? "" : declared;
	}

	private static Permission.Builder on(String prefix) {
		ByteString key = Keys.of(keyPrefix(prefix));
		return Permission.newBuilder().setKey(Keys.prefixStart(key)).setRangeEnd(Keys.prefixEnd(key));
	}

}
