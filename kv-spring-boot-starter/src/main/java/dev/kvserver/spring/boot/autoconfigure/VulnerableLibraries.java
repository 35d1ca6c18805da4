package dev.kvserver.spring.boot.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.grpc.Grpc;
import io.netty.util.Version;
import org.jspecify.annotations.Nullable;

/**
 * Detects versions of grpc-java and Netty with known vulnerabilities that a remote client
 * can exploit. The application's dependency management chooses the versions, so they can
 * only be reported.
 */
final class VulnerableLibraries {

	/** The first version that limits concurrent streams from the first frame on. */
	static final String GRPC_MIN = "1.83.1";

	/**
	 * The first version that limits the memory of HTTP/2 connections and prevents request
	 * smuggling over HTTP/1.
	 */
	static final String NETTY_MIN = "4.2.20";

	private static final Pattern NUMBERS = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+).*");

	/** Determined once, since reading the versions is slow. */
	private static final List<String> WARNINGS = List.copyOf(warnings(grpcVersion(), nettyVersion()));

	private VulnerableLibraries() {
	}

	/** Returns a warning for each vulnerable library on the class path. */
	static List<String> warnings() {
		return WARNINGS;
	}

	static @Nullable String grpcVersion() {
		return Grpc.class.getPackage().getImplementationVersion();
	}

	static @Nullable String nettyVersion() {
		Version version = Version.identify().get("netty-codec-http2");
		return (version != null) ? version.artifactVersion() : null;
	}

	/** Returns the warnings for the given versions, {@code null} if unknown. */
	static List<String> warnings(@Nullable String grpc, @Nullable String netty) {
		List<String> warnings = new ArrayList<>();
		addIfOlder(warnings, "grpc-java", "grpc-java.version", grpc, GRPC_MIN);
		addIfOlder(warnings, "Netty", "netty.version", netty, NETTY_MIN);
		return warnings;
	}

	private static void addIfOlder(List<String> warnings, String library, String property, @Nullable String version,
			String min) {
		if (version != null && isOlder(version, min)) {
			warnings.add(library + " " + version + " on the class path has known vulnerabilities. Set '" + property
					+ "' to " + min
					+ " or newer if the application uses Spring Boot's parent POM, or manage its version otherwise.");
		}
	}

	private static boolean isOlder(String version, String min) {
		Matcher actual = NUMBERS.matcher(version);
		Matcher wanted = NUMBERS.matcher(min);
		if (!actual.matches() || !wanted.matches()) {
			return false;
		}
		for (int group = 1; group <= actual.groupCount(); group++) {
			int compared = Integer.compare(Integer.parseInt(actual.group(group)),
					Integer.parseInt(wanted.group(group)));
			if (compared != 0) {
				return compared < 0;
			}
		}
		return false;
	}

}
