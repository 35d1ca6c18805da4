package dev.kvserver.api.internal;

import java.security.CodeSource;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Fails a start if the application has a library that is too old.
 * <p>
 * A check does not compare versions, since a repackaged library has none, or that of the
 * application. It uses the newest class or method that is needed, and fails if the JVM
 * cannot link that.
 */
public final class Libraries {

	/** The last jar in a location, which can be inside that of the application. */
	private static final Pattern JAR = Pattern.compile("([^/]+\\.jar)[!/]*$");

	private Libraries() {
	}

	/** Requires a protobuf that accepts the generated classes. */
	public static void requireProtobuf() {
		require("protobuf-java 4.34.2", ByteString.class, () -> KeyValue.getDefaultInstance());
	}

	/**
	 * Requires a feature of a library.
	 * @param oldest the name of the library, and its first version with the feature
	 * @param member a class that is in all versions of the jar with the feature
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
			// As a cause, it would replace the sentence in reports of the root cause.
			failure.addSuppressed(ex);
			throw failure;
		}
	}

	/** Returns the name of the jar of a class, for a message. */
	public static String jarOf(Class<?> member) {
		CodeSource source = member.getProtectionDomain().getCodeSource();
		Matcher jar = JAR.matcher((source != null) ? String.valueOf(source.getLocation()) : "");
		return jar.find() ? jar.group(1) : "a library of an unknown version";
	}

}
