package dev.kvserver.api.internal;

import java.security.CodeSource;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Fails startup if the application has a library that is too old.
 * <p>
 * A check does not compare versions, since a repackaged library reports either no version
 * or the application's version. Instead, the check uses the newest required class or
 * method, and fails if the JVM cannot link it.
 */
public final class Libraries {

	/**
	 * Matches the last jar in a location, since a library's jar can be nested in the
	 * application's jar.
	 */
	private static final Pattern JAR = Pattern.compile("([^/]+\\.jar)[!/]*$");

	private Libraries() {
	}

	/** Requires a protobuf runtime that is compatible with the generated classes. */
	public static void requireProtobuf() {
		require("protobuf-java 4.34.2", ByteString.class, () -> KeyValue.getDefaultInstance());
	}

	/**
	 * Requires a feature of a library.
	 * @param oldest the name of the library, and its first version with the feature
	 * @param member a class from the jar that provides the feature; the class must exist
	 * in every version of that jar
	 * @param use uses the feature. It must be a lambda, since a method reference is
	 * linked before this method is called.
	 * @throws IllegalStateException if the feature is missing
	 */
	public static void require(String oldest, Class<?> member, Supplier<?> use) {
		try {
			Objects.requireNonNull(use.get());
		}
		catch (LinkageError ex) {
			IllegalStateException failure = new IllegalStateException(
					"KV Server needs " + oldest + " or later, but the class path has " + jarOf(member)
							+ ". Import the bill of materials of that library in a newer version.");
			// Add the LinkageError as suppressed rather than as the cause. Otherwise,
			// reports that show only the root cause would hide the message above.
			failure.addSuppressed(ex);
			throw failure;
		}
	}

	/** Returns the name of the jar that contains a class, for use in messages. */
	public static String jarOf(Class<?> member) {
		CodeSource source = member.getProtectionDomain().getCodeSource();
		Matcher jar = JAR.matcher((source != null) ? String.valueOf(source.getLocation()) : "");
		return jar.find() ? jar.group(1) : "a library of an unknown version";
	}

}
