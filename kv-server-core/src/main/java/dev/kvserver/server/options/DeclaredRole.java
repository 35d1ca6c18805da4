package dev.kvserver.server.options;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

import dev.kvserver.api.internal.Checks;

/**
 * A role of an {@link AuthDeclaration}. As in etcd, the permission to write does not
 * include the permission to read. The empty prefix stands for all keys.
 *
 * @param read the prefixes of the keys that the role can read and watch
 * @param write the prefixes of the keys that the role can put and delete
 */
public record DeclaredRole(Set<String> read, Set<String> write) {

	/**
	 * Checks the values.
	 */
	public DeclaredRole {
		read = checked(read, "read");
		write = checked(write, "write");
		Checks.require(!read.isEmpty() || !write.isEmpty(), "prefixes", "none",
				"a prefix to read or to write; [\"\"] for all keys");
	}

	/**
	 * Rejects a set that contains both the empty prefix and other prefixes. Otherwise a
	 * stray comma could grant access to all keys.
	 */
	private static Set<String> checked(Set<String> prefixes, String option) {
		Checks.require(prefixes.size() == 1 || !prefixes.contains(""), option, "an empty prefix beside others",
				"the empty prefix alone, since it stands for all keys");
		return Collections.unmodifiableSet(new TreeSet<>(prefixes));
	}

}
