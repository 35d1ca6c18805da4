package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.HashRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredUser;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Users that the members of a cluster declare. */
class DeclaredUsersClusterTests {

	private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final List<Integer> ALL = List.of(0, 1, 2);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void addMembers() {
		this.cluster = new ServerCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	@Tag("more-integration")
	void passwordFollowsTheMajorityThroughAnUpdateAndARollback() {
		ALL.forEach((member) -> start(member, root("old")));
		assertThat(ALL).noneMatch(this::isOpen);
		assertThat(ALL).map(this::password).containsOnly("old");
		long revision = authRevision();
		restart(0, root("old"));
		assertThat(authRevision()).isEqualTo(revision);

		restart(2, root("new"));
		assertThat(password(2)).isEqualTo("old");
		restart(1, root("new"));
		assertThat(password(1)).isEqualTo("new");
		restart(0, root("old"));
		assertThat(password(0)).isEqualTo("new");

		restart(2, root("old"));
		assertThat(password(2)).isEqualTo("old");
		await("equal hashes").ignoreException(StatusRuntimeException.class)
			.until(() -> ALL.stream().map(this::hash).distinct().count() == 1);
	}

	@Test
	@Tag("integration")
	void membersThatStartAtOnceWaitForTheirChange() {
		ALL.forEach((member) -> start(member, root("old")));
		assertThat(ALL).noneMatch(this::isOpen);
		this.cluster.stop(0, 1, 2);
		start(0, root("old"));
		// The clock stands still, so the member never gives up waiting for the others.
		this.cluster.openWith((member, options) -> KvServer
			.open(((member == 1) ? options.clock(new ManualClock(0)) : options).build()));
		start(1, root("new"));
		await("a write").ignoreException(CompletionException.class)
			.until(() -> this.cluster.get(1).store().put(PutRequest.newBuilder().setKey(KEY).build()).join() != null);
		CompletableFuture<Boolean> accepted = CompletableFuture
			.supplyAsync(() -> call(1, (channel) -> login(channel, "old")).isPresent());

		assertThat(accepted).as("a login before the majority has the change").failsWithin(Duration.ofSeconds(1));

		start(2, root("new"));

		assertThat(accepted.join()).as("a login with the old password").isFalse();
		assertThat(password(1)).isEqualTo("new");
	}

	@Test
	@Tag("more-integration")
	void oneMemberEnablesAuthAndOnlyAllDisableIt() {
		ALL.forEach((member) -> start(member, AuthDeclaration.DISABLED));
		assertThat(ALL).allMatch(this::isOpen);
		restart(2, root("old"));
		assertThat(List.of(2, 1, 0)).noneMatch(this::isOpen);
		restart(1, AuthDeclaration.DISABLED);
		assertThat(isOpen(1)).isFalse();
		restart(2, AuthDeclaration.DISABLED);
		assertThat(isOpen(2)).isTrue();
	}

	@Test
	@Tag("more-integration")
	void membersThatDisagreeFromTheStartRequireAuth() {
		ALL.forEach((member) -> start(member, root((member == 0) ? "old" : "other" + member)));
		assertThat(ALL).noneMatch(this::isOpen);
		restart(1, root("old"));
		await("the password of the majority").until(() -> password(1).equals("old"));
	}

	private static AuthDeclaration root(String password) {
		return AuthDeclaration.ENABLED.withUser("root", new DeclaredUser(password, null, Set.of()));
	}

	private void start(int member, AuthDeclaration declaration) {
		this.cluster
			.customize((options) -> options.auth(AuthOptions.builder().bcryptCost(4).declaration(declaration).build()));
		this.cluster.launch(member);
	}

	/** Returns when the member serves calls. */
	private void restart(int member, AuthDeclaration declaration) {
		this.cluster.stop(member);
		start(member, declaration);
		isOpen(member);
	}

	/** Whether a member serves a client without a login. */
	private boolean isOpen(int member) {
		RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();
		return call(member, (channel) -> KVGrpc.newBlockingStub(channel).range(request)).isPresent();
	}

	private String password(int member) {
		return Stream.of("old", "new")
			.filter((password) -> call(member, (channel) -> login(channel, password)).isPresent())
			.collect(Collectors.joining());
	}

	private static String login(Channel channel, String password) {
		return AuthGrpc.newBlockingStub(channel)
			.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword(password).build())
			.getToken();
	}

	private long authRevision() {
		return call(0,
				(channel) -> AuthGrpc.newBlockingStub(channel).authStatus(AuthStatusRequest.getDefaultInstance()))
			.orElseThrow()
			.getAuthRevision();
	}

	private int hash(int member) {
		ManagedChannel channel = this.cluster.channel(member);
		try {
			Metadata headers = new Metadata();
			headers.put(TOKEN, login(channel, "old"));
			return MaintenanceGrpc.newBlockingStub(channel)
				.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
				.hash(HashRequest.getDefaultInstance())
				.getHash();
		}
		finally {
			channel.shutdownNow();
		}
	}

	/** Repeats a call until it is served, or rejected because of its credentials. */
	private <T> Optional<T> call(int member, Function<Channel, T> call) {
		return await("a response").ignoreException(StatusRuntimeException.class).until(() -> {
			ManagedChannel channel = this.cluster.channel(member);
			try {
				return Optional.of(call.apply(channel));
			}
			catch (StatusRuntimeException ex) {
				if (ex.getStatus().getCode() != Status.Code.INVALID_ARGUMENT) {
					throw ex;
				}
				return Optional.<T>empty();
			}
			finally {
				channel.shutdownNow();
			}
		}, (outcome) -> true);
	}

}
