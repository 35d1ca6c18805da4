package dev.kvserver.server.options;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

import dev.kvserver.api.internal.Checks;

/**
 * A role of an {@link AuthDeclaration}. As in etcd, the permission to write does not
 * include the permission to read. {@value #ALL_KEYS} stands for all keys. A prefix must
 * not be empty, and cannot contain a wildcard.
 *
 * @param read the prefixes of the keys that the role can read and watch
 * @param write the prefixes of the keys that the role can put and delete
 */
public record DeclaredRole(Set<String> read, Set<String> write) {

	/** Takes the place of a prefix, and stands for all keys. */
	public static final String ALL_KEYS = "*";

	/**
	 * Checks the values.
	 */
	public DeclaredRole {
		read = checked(read, "read");
		write = checked(write, "write");
		Checks.require(!read.isEmpty() || !write.isEmpty(), "prefixes", "none",
				"a prefix to read or to write; \"*\" for all keys");
	}

	/**
	 * An empty prefix is usually a variable without a value, and would match every key.
	 */
	private static Set<String> checked(Set<String> prefixes, String option) {
		for (String prefix : prefixes) {
			Checks.require(!prefix.isBlank(), option, "an empty prefix",
					"a prefix such as orders/, or \"*\" for all keys");
			int wildcard = prefix.indexOf(ALL_KEYS);
			if (wildcard >= 0) {
				Checks.require(prefix.equals(ALL_KEYS), option, prefix,
						(wildcard == 0) ? "\"*\" alone for all keys, or a prefix without wildcards"
								: "\"" + prefix.substring(0, wildcard)
										+ "\" for all keys that start with it, since a prefix has no wildcards");
			}
		}
		return Collections.unmodifiableSet(new TreeSet<>(prefixes));
	}

}
