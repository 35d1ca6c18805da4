package dev.kvserver.server;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The ids of cluster and member, and their persistence in the data directory. */
class IdentityTests {

	private static final ClusterOptions OTHER = ClusterOptions.builder()
		.peerUrls(List.of("http://b:2380", "http://a:2380"))
		.token("other")
		.build();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	private static KvServer open(@Nullable Path directory, String name, ClusterOptions cluster) {
		return KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.name(name)
			.cluster(cluster)
			.dataDirectory(directory)
			.build());
	}

	/** etcd has the same ids with these URLs and this token. */
	@Test
	void idsAreComputedFromPeerUrlsAndToken() {
		try (KvServer server = open(null, "a", OTHER); KvServer usual = open(null, "a", ClusterOptions.DEFAULTS)) {
			assertThat(Long.toHexString(server.status().memberId())).isEqualTo("9573f04db3e3c790");
			assertThat(Long.toHexString(server.status().clusterId())).isEqualTo("919547ff9052d93d");
			assertThat(server.status().members()).singleElement().satisfies((self) -> {
				assertThat(self.getID()).isEqualTo(server.status().memberId());
				assertThat(self.getPeerURLsList()).containsExactly("http://a:2380", "http://b:2380");
			});
			assertThat(Long.toHexString(usual.status().clusterId())).isEqualTo("cdf818194e3a8c32");
		}
	}

	@Test
	void directoryKeepsIdsAndPeerUrlsButNotTheName() {
		open(this.directory, "first", OTHER).close();
		try (KvServer server = open(this.directory, "second", ClusterOptions.DEFAULTS)) {
			assertThat(Long.toHexString(server.status().memberId())).isEqualTo("9573f04db3e3c790");
			assertThat(server.status().members()).singleElement().satisfies((self) -> {
				assertThat(self.getPeerURLsList()).containsExactly("http://a:2380", "http://b:2380");
				assertThat(self.getName()).isEqualTo("second");
			});
		}
	}

	/** Other machines cannot use the default, so nothing depends on it. */
	@Test
	void defaultPeerUrlsAreReplaced() {
		open(this.directory, "a", ClusterOptions.DEFAULTS).close();
		for (ClusterOptions options : List.of(OTHER, ClusterOptions.DEFAULTS)) {
			try (KvServer server = open(this.directory, "a", options)) {
				assertThat(server.status().members().iterator().next().getPeerURLsList())
					.containsExactly("http://a:2380", "http://b:2380");
			}
		}
	}

	/**
	 * As in etcd, the log begins with the member, the leader, the name and the version.
	 */
	@Test
	void logBeginsWithTheMemberAndEachTermWithItsLeader() {
		try (KvServer server = open(null, "a", OTHER)) {
			assertThat(server.status().committedIndex()).isEqualTo(4);
		}
		for (int start = 0; start < 3; start++) {
			try (KvServer server = open(this.directory, "a", OTHER)) {
				assertThat(server.status().committedIndex()).isEqualTo(4 + 2 * start);
				assertThat(server.status().appliedIndex()).isEqualTo(4 + 2 * start);
				assertThat(server.status().revision()).isOne();
			}
		}
	}

	@Test
	void invalidUrlsAreRejected() {
		for (List<String> urls : List.of(List.<String>of(), List.of("a:2380"), List.of("http://a:2380/path"))) {
			assertThatIllegalArgumentException()
				.isThrownBy(() -> ClusterOptions.builder().peerUrls(urls).token("t").build())
				.withMessageContaining("peerUrls: " + urls);
		}
	}

}
