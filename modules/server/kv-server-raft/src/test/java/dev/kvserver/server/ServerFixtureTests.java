package dev.kvserver.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.store.bolt.BoltReader;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.testing.FormatFixtures;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Servers start with the frozen data directories and snapshot files. */
class ServerFixtureTests {

	private static final ServerFixture SINGLE = new ServerFixture(false);

	private final Path work;

	ServerFixtureTests(@TempDir Path work) {
		this.work = work;
	}

	@Test
	void newFixturesHaveEachKindOfEntry() {
		List<String> neverLogged = List.of("header", "ID", "v2", "range", "auth_status", "auth_user_get",
				"auth_user_list", "auth_role_get", "auth_role_list", "downgrade_version_test");
		// The first entry of each term has an epoch. A promotion needs a second member.
		List<String> notProposed = List.of("epoch_id", "member_promote");
		assertThat(InternalRaftRequest.getDescriptor().getFields()).map(FieldDescriptor::getName)
			.filteredOn((name) -> !notProposed.contains(name))
			.hasSameElementsAs(Stream
				.concat(neverLogged.stream(), ServerFixture.LOGGED.lines().map((line) -> line.split("[ :]", 2)[0]))
				.toList());
	}

	@Test
	void directoryOfASingleServer() throws Exception {
		checkDirectory("server-directory", SINGLE);
	}

	@Test
	@Tag("integration")
	void directoryOfAMember() throws Exception {
		checkDirectory("member-directory", new ServerFixture(true));
	}

	private void checkDirectory(String name, ServerFixture fixture) throws Exception {
		FormatFixtures.checkFiles(name, this.work, (level, target) -> fixture.write(level, newDirectory(), target),
				(level, directory) -> {
					try (Storage storage = RocksStorage.open(DataFile.DATABASE.in(directory), RocksOptions.DEFAULTS);
							MvccStore store = MvccStore.open(storage, new MvccOptions(0, 1_000), Runnable::run,
									new CheckpointFile(new FileDisk(), DataFile.INDEX.in(directory), 1_000))) {
						assertThat(store.view().revision()).as("the revision without the log").isEqualTo(4);
						assertThat(DataFile.INDEX.in(directory)).as("the checkpoint, which is deleted if unusable")
							.exists();
					}
					checkContent(level, fixture.options(directory, ServerFixture.ROOT, 10_000));
				});
	}

	@Test
	void snapshotFile() throws Exception {
		FormatFixtures.checkFiles("snapshot", this.work, (level, target) -> {
			Path killed = newDirectory();
			SINGLE.write(level, newDirectory(), killed);
			save(level, KvServerOptions.builder().dataDirectory(killed), target.resolve("snapshot.db"));
		}, (level, directory) -> {
			Path frozen = directory.resolve("snapshot.db");
			checkContent(level,
					SINGLE.options(newDirectory(), ServerFixture.ROOT, 10_000).restore(RestoreOptions.of(frozen)));
			Path again = directory.resolve("again.db");
			save(level, KvServerOptions.builder().dataDirectory(newDirectory()).restore(RestoreOptions.of(frozen)),
					again);
			assertThat(entries(again)).isEqualTo(entries(frozen));
		});
	}

	private static void save(int level, KvServerOptions.Builder options, Path file) {
		try (KvServer server = KvServer.open(options.build(), ServerFixture.disk(level))) {
			// A compaction that is still running would change the file.
			await("the end of the compaction").until(() -> {
				Files.deleteIfExists(file);
				return entries(server.saveSnapshot(file).file()).stream()
					.filter((entry) -> entry.contains("CompactRev\t"))
					.map((entry) -> entry.split("\t", 2)[1])
					.toList();
			}, (marks) -> marks.size() == 2 && marks.get(0).equals(marks.get(1)));
		}
	}

	/**
	 * Describes a snapshot, without the members and the values that a restore changes.
	 */
	private static List<String> entries(Path file) throws IOException {
		List<String> entries = new ArrayList<>();
		try (BoltReader reader = BoltReader.open(file, Files.size(file) - 32)) {
			for (byte[] bucket : reader.buckets()) {
				String name = new String(bucket, StandardCharsets.UTF_8);
				entries.add(name);
				if (!name.startsWith("members")) {
					reader.read(bucket, (key, value) -> entries.add(FormatFixtures.text(ByteString.copyFrom(key),
							new String(key, StandardCharsets.UTF_8).matches("consistent_index|term|confState|.*Version")
									? ByteString.EMPTY : ByteString.copyFrom(value))));
				}
			}
		}
		return entries;
	}

	private static void checkContent(int level, KvServerOptions.Builder options) {
		try (KvServer server = KvServer.open(options.maxFormatLevel(level).build())) {
			server.listen();
			ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
				.usePlaintext()
				.build();
			try {
				await("the content").ignoreException(StatusRuntimeException.class).untilAsserted(() -> {
					checkUsers(AuthGrpc.newBlockingStub(login(channel, "root")));
					checkKeys(KVGrpc.newBlockingStub(login(channel, "ann")));
				});
			}
			finally {
				channel.shutdownNow();
			}
			assertThat(ServerInternals.of(server).controls().leases()).containsExactly(1L);
			assertThat(ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE)).isFalse();
			assertThat(server.status().members()).hasSize(1);
			assertThat(ServerInternals.of(server).formats().level()).isEqualTo(level);
		}
	}

	/** The user that is no longer declared is deleted, unlike the one that never was. */
	private static void checkUsers(AuthGrpc.AuthBlockingStub auth) {
		assertThat(auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()).containsExactly("ann",
				"root");
		assertThat(auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()).containsExactly("readers",
				"root");
		assertThat(auth.userGet(AuthUserGetRequest.newBuilder().setName("ann").build()).getRolesList())
			.containsExactly("readers");
		assertThat(auth.roleGet(AuthRoleGetRequest.newBuilder().setRole("readers").build()).getPermList()).hasSize(1);
	}

	private static void checkKeys(KVGrpc.KVBlockingStub kv) {
		assertThat(keys(kv, 0)).containsExactly("changed=5 at 1007, lease 0", "logged=4 at 1006, lease 0",
				"stored=1 at 2, lease 1");
		assertThat(keys(kv, 1005)).containsExactly("changed=3 at 4, lease 0", "stored=1 at 2, lease 1");
		assertThatThrownBy(() -> keys(kv, 1004)).hasMessageContaining("compacted");
	}

	private static Stream<String> keys(KVGrpc.KVBlockingStub kv, long revision) {
		return kv.range(
				RangeRequest.newBuilder().setKey(Keys.of("a")).setRangeEnd(Keys.of("z")).setRevision(revision).build())
			.getKvsList()
			.stream()
			.map(KvEntry::of)
			.map((key) -> key.keyText() + "=" + key.text() + " at " + key.modRevision() + ", lease " + key.lease());
	}

	private static Channel login(Channel channel, String user) {
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
				AuthGrpc.newBlockingStub(channel)
					.authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("secret").build())
					.getToken());
		return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	private Path newDirectory() throws IOException {
		return Files.createTempDirectory(this.work, "data");
	}

}
