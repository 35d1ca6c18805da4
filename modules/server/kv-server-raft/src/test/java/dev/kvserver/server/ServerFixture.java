package dev.kvserver.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftLogProvider;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.FormatFixtures;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Writes the data directories of {@link ServerFixtureTests}: a store with a checkpoint,
 * and a log with entries that the store does not have yet, as after a kill.
 *
 * @param member whether the server is the only member of a cluster
 */
record ServerFixture(boolean member) {

	static final AuthDeclaration ROOT = AuthDeclaration.ENABLED.withUser("root",
			new DeclaredUser("secret", null, Set.of()));

	private static final AuthDeclaration DECLARED = ROOT.withUser("declared", DeclaredUser.NO_PASSWORD);

	private static final String STORED = """
			lease_grant { ID: 1 TTL: 9000 }
			put { key: 'stored' value: '1' lease: 1 }
			put { key: 'deleted' value: '2' }
			put { key: 'changed' value: '3' }
			auth_role_add { name: 'readers' }
			auth_role_grant_permission { name: 'readers' perm { key: 'revoked' } }
			auth_user_add { name: 'ann' hashedPassword: 'eA==' }
			auth_user_grant_role { user: 'ann' role: 'root' }
			""";

	/** An entry of each kind. The password is that of root. */
	static final String LOGGED = """
			recovery { previous_id: $HISTORY id: 7 revision: 1000 }
			lease_grant { ID: 2 TTL: 9000 }
			lease_grant { ID: 3 TTL: 9000 }
			put { key: 'revoked' lease: 2 }
			put { key: 'expired' lease: 3 }
			lease_revoke { ID: 2 }
			lease_expire { IDs: 3 }
			lease_renew { ID: 1 }
			lease_checkpoint { checkpoints { ID: 1 remaining_TTL: 5000 } }
			delete_range { key: 'deleted' }
			put { key: 'logged' value: '4' }
			txn { compare { key: 'changed' version: 1 } success { request_put { key: 'changed' value: '5' } } }
			compaction { revision: 1005 }
			alarm { action: ACTIVATE memberID: 9 alarm: NOSPACE }
			alarm { action: DEACTIVATE memberID: 9 alarm: NOSPACE }
			auth_disable {}
			auth_enable {}
			auth_role_add { name: 'gone' }
			auth_role_delete { role: 'gone' }
			auth_role_grant_permission { name: 'readers' perm { key: 'a' range_end: 'z' } }
			auth_role_revoke_permission { role: 'readers' key: 'revoked' }
			auth_user_add { name: 'gone' options { no_password: true } }
			auth_user_delete { name: 'gone' }
			auth_user_change_password { name: 'ann' hashedPassword: '$PASSWORD' }
			auth_user_grant_role { user: 'ann' role: 'readers' }
			auth_user_revoke_role { name: 'ann' role: 'root' }
			authenticate { name: 'ann' simple_token: 'token' }
			declaration_note { name: 'user/declared' value: '' }
			member_add { ID: 9 peerURLs: 'http://127.0.0.1:1' isLearner: true }
			member_update { ID: 9 peerURLs: 'http://127.0.0.1:2' }
			cluster_member_attr_set { member_ID: 9 member_attributes { name: 'gone' } }
			member_remove { ID: 9 }
			downgrade_info_set {}
			no_op: true
			noted_build: '1 1 1 0.1.0'
			format_level: 1
			cluster_version_set { ver: '3.7.0' }
			""";

	KvServerOptions.Builder options(Path directory, AuthDeclaration users, int snapshotEntries) {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		List<String> urls = List.of("http://127.0.0.1:3");
		KvServerOptions.Builder options = KvServerOptions.builder()
			.name("one")
			.dataDirectory(directory)
			.port(port)
			.auth(AuthOptions.builder().bcryptCost(4).declaration(users).build());
		PeerOptions peers = PeerOptions.builder(Map.of("one", urls))
			.snapshotEntries(snapshotEntries)
			.autopilot(AutopilotOptions.builder().build())
			.build();
		return this.member
				? options
					.cluster(ClusterOptions.builder().peerUrls(urls).token("fixture").port(port).peers(peers).build())
				: options;
	}

	/** Small segments, and a build that activates the level. */
	static DiskOptions disk(int level) {
		return new DiskOptions(new FileDisk(), 64 << 10)
			.withBuild(new Build(Build.CURRENT.version(), Build.CURRENT.minLevel(), level, level));
	}

	void write(int level, Path work, Path target) throws Exception {
		try (Engine engine = open(level, options(work, DECLARED, 10))) {
			apply(STORED, engine);
			await("a mark").until(() -> !this.member || Files.exists(DataFile.SNAPSHOT.in(work).resolve("mark")));
		}
		try (Storage storage = RocksStorage.open(DataFile.DATABASE.in(work), RocksOptions.DEFAULTS)) {
			MvccStore
				.open(storage, new MvccOptions(0, 1_000), Runnable::run,
						new CheckpointFile(new FileDisk(), DataFile.INDEX.in(work), 1))
				.close();
		}
		try (Engine engine = open(level, options(work, DECLARED, 10_000))) {
			apply(LOGGED, engine);
			FormatFixtures.copy(work, target);
		}
	}

	private static Engine open(int level, KvServerOptions.Builder options) {
		KvServerOptions built = options.build();
		PeerOptions peers = built.cluster().peers();
		Engine engine = Engine.open(built, new DataOpener(disk(level)),
				(peers != null) ? new RaftLogProvider(new RaftProvider(), peers) : OwnLog.INSTANCE, () -> {
				});
		engine.replication().beforeClients();
		engine.replication().advertise(List.of("http://127.0.0.1:2379"));
		await("the start").until(() -> engine.hasCaughtUp() && engine.auth().store().current().enabled()
				&& engine.data().format().active() == level);
		return engine;
	}

	private static void apply(String requests, Engine engine) throws IOException {
		for (String line : requests.lines().toList()) {
			AuthState auth = engine.auth().store().current();
			byte[] password = requireNonNull(auth.user("root")).getPassword().toByteArray();
			String text = "header { username: 'root' auth_revision: " + auth.revision() + " } "
					+ line.replace("$HISTORY", Long.toUnsignedString(engine.history().id()))
						.replace("$PASSWORD", Base64.getEncoder().encodeToString(password));
			FutureCompletion<Message> done = new FutureCompletion<>(Message.class);
			engine.proposer().propose(TextFormat.parse(text, InternalRaftRequest.class), done);
			assertThat(done.future()).as(line).succeedsWithin(Duration.ofMinutes(1));
		}
	}

}
