package dev.kvserver.test.internal.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.etcd.internal.InMemoryFlags;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortTransport;
import dev.kvserver.test.internal.TestServerSettings;

/** Turns the settings of a test into the options of a server. */
final class TestServerOptions {

	private TestServerOptions() {
	}

	static KvServerOptions of(TestServerSettings settings, @Nullable GeneratedCertificate certificate, Clock clock) {
		List<String> flags = new ArrayList<>();
		if (certificate != null) {
			flags.addAll(List.of("--cert-file=" + certificate.file(), "--key-file=" + certificate.key()));
		}
		flags.addAll(settings.flags());
		KvServerOptions options = InMemoryFlags.options(flags, settings.port());
		return options.toBuilder()
			.clock(clock)
			// A compaction pause would never end while the clock stands still.
			.compactionPause(settings.virtualClock() ? Duration.ZERO : options.compactionPause())
			// The etcd command's failure policy would exit the JVM.
			.onFailure(FailurePolicy.STAY)
			// A native transport could conflict with the test's own copy of Netty.
			.port(options.port().toBuilder().transport(PortTransport.NIO).eventLoopThreads(1).daemon(true).build())
			.auth(options.auth().toBuilder().declaration(declaration(settings.users())).build())
			.build();
	}

	/** Each user except root gets a role that is named after the user. */
	private static @Nullable AuthDeclaration declaration(List<TestServerSettings.User> users) {
		if (users.isEmpty()) {
			return null;
		}
		AuthDeclaration declaration = AuthDeclaration.ENABLED;
		for (TestServerSettings.User user : users) {
			if (user.name().equals(AuthDeclaration.ROOT)) {
				Checks.require(user.prefixes().isEmpty(), "prefixes", user.prefixes(),
						"none, since root may use all keys");
			}
			else {
				Set<String> prefixes = user.prefixes().isEmpty() ? Set.of(DeclaredRole.ALL_KEYS)
						: Set.copyOf(user.prefixes());
				declaration = declaration.withRole(user.name(), new DeclaredRole(prefixes, prefixes));
			}
			declaration = declaration.withUser(user.name(),
					new DeclaredUser(user.password(), null, Set.of(user.name())));
		}
		return declaration;
	}

}
