package dev.kvserver.server.internal.service.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * What callers may do after a change. Alice may read from a to c, and write from b on.
 */
class AuthorizerTests {

	private final MemoryStorage storage = new MemoryStorage();

	private final AuthStore store = new AuthStore(new SimpleTokens(300, 1_000), true);

	private final Authorizer authorizer = new Authorizer(this.store);

	private final Credentials alice = Credentials.of(null, "alice");

	@BeforeEach
	void enable() {
		addUser("root");
		addUser("alice");
		apply((batch) -> {
			this.store.addRole("staff", batch);
			this.store.grantRole("root", "root", batch);
			this.store.grantRole("alice", "staff", batch);
			this.store.enable(batch);
		});
		grant(Permission.Type.READ, "a", "c");
		grant(Permission.Type.WRITE, "b", "\0");
	}

	@Test
	void rangesOfACallerAreThoseOfItsRoles() {
		grant(Permission.Type.READ, "c", "d");
		grant(Permission.Type.READ, "x", "y");
		assertThat(this.authorizer.ranges(this.alice)).returns(false, CallerRanges::root)
			.returns(List.of(range("a", "d"), range("x", "y")), CallerRanges::readable)
			.returns(List.of(range("b", "\0")), CallerRanges::writable);
		assertUnrestricted(Credentials.of(null, "root"));
	}

	@Test
	void onlyThoseWhoMayWriteItsKeyUseTheReserve() {
		assertThat(this.authorizer.mayUseReserve(this.alice)).isTrue();
		grant(Permission.Type.READ, "b", "\0");
		assertThat(this.authorizer.mayUseReserve(this.alice)).isFalse();
	}

	@Test
	void revokedPermissionStaysRevokedAfterARestartAndOthersRemain() {
		apply((batch) -> this.store.revokePermission(AuthRoleRevokePermissionRequest.newBuilder()
			.setRole("staff")
			.setKey(ByteString.copyFromUtf8("a"))
			.setRangeEnd(ByteString.copyFromUtf8("c"))
			.build(), batch));
		restart();
		assertThat(this.authorizer.ranges(this.alice)).returns(List.of(), CallerRanges::readable)
			.returns(List.of(range("b", "\0")), CallerRanges::writable);
	}

	@Test
	void deletedUserStaysDeletedAfterARestart() {
		apply((batch) -> this.store.deleteUser("alice", batch));
		restart();
		assertRejected(EtcdError.PERMISSION_DENIED, () -> read(this.alice));
	}

	@Test
	void roleThatIsAddedAgainAfterARestartHasNoneOfItsFormerUsers() {
		apply((batch) -> this.store.deleteRole("staff", batch));
		restart();
		apply((batch) -> this.store.addRole("staff", batch));
		grant(Permission.Type.READ, "a", "c");
		assertThat(this.store.state().roleNames()).containsExactly("staff");
		assertRejected(EtcdError.PERMISSION_DENIED, () -> read(this.alice));
	}

	@Test
	void disabledAuthStaysDisabledAfterARestartAndIsReportedIfRequired() {
		assertThat(this.store.isMissing()).isFalse();
		apply(this.store::disable);
		restart();
		assertUnrestricted(Credentials.NONE);
		assertThat(this.store.isMissing()).isTrue();
	}

	@Test
	void tokenEndsWithThePassword() {
		assertEndsToken(() -> apply((batch) -> this.store.changePassword(
				AuthUserChangePasswordRequest.newBuilder().setName("alice").setHashedPassword("bmV3").build(), batch)));
		restart();
		assertThat(requireNonNull(this.store.state().user("alice")).getPassword().toStringUtf8()).isEqualTo("new");
	}

	@Test
	void tokenOfADeletedUserIsNotValidForANewOneWithItsName() {
		assertEndsToken(() -> {
			apply((batch) -> this.store.deleteUser("alice", batch));
			addUser("alice");
		});
	}

	@Test
	void tokenIsNotValidAfterAuthWasDisabled() {
		assertEndsToken(() -> {
			apply(this.store::disable);
			apply(this.store::enable);
		});
	}

	/** The keys of a batch are visible before its permissions are. */
	@Test
	void callsThatOverlapARevocationAreRejected() {
		AuthInfo reader = read(this.alice);
		this.store.revokeRole("alice", "staff", this.storage.newBatch());
		this.store.announce();
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.authorizer.checkUnchanged(reader));
		assertRejected(EtcdError.AUTH_OLD_REVISION,
				() -> this.authorizer.checkKeys(this.alice, List.of(new byte[] { 'b' })));
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.authorizer.checkRenew(this.alice, null));
	}

	@Test
	void readsAndRenewalsMayOverlapAChangeOfAnotherUserButNotOfTheirOwnRole() {
		AuthInfo reader = read(this.alice);
		this.store.addUser(AuthUserAddRequest.newBuilder().setName("bob").build(), this.storage.newBatch());
		this.store.addRole("guests", this.storage.newBatch());
		this.store.announce();
		this.authorizer.checkUnchanged(reader);
		this.authorizer.checkKeys(this.alice, List.of(new byte[] { 'b' }));
		this.authorizer.checkRenew(this.alice, null);
		this.store.revokePermission(AuthRoleRevokePermissionRequest.newBuilder()
			.setRole("staff")
			.setKey(ByteString.copyFromUtf8("b"))
			.setRangeEnd(ByteString.copyFromUtf8("\0"))
			.build(), this.storage.newBatch());
		this.store.announce();
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.authorizer.checkUnchanged(reader));
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.authorizer.checkRenew(this.alice, null));
	}

	@Test
	void overtakenWriteIsOnlyRepeatedWithValidCredentialsAndANewerRevision() {
		Credentials token = Credentials.of(this.store.login("alice", "random", 1), null);
		AuthInfo writer = read(token);
		List<String> outcomes = new ArrayList<>();
		Completion write = this.authorizer.repeatingIfOvertaken(token, writer,
				Completion.of((response) -> outcomes.add("done"), (failure) -> outcomes.add("" + failure.getMessage())),
				() -> outcomes.add("repeated"));
		write.failed(EtcdError.AUTH_OLD_REVISION.exception());
		apply((batch) -> this.store.addRole("guests", batch));
		write.failed(EtcdError.AUTH_OLD_REVISION.exception());
		write.failed(EtcdError.TIMEOUT.exception());
		apply((batch) -> this.store.deleteUser("alice", batch));
		write.failed(EtcdError.AUTH_OLD_REVISION.exception());
		assertThat(outcomes).containsExactly(EtcdError.AUTH_OLD_REVISION.text(), "repeated", EtcdError.TIMEOUT.text(),
				EtcdError.INVALID_AUTH_TOKEN.text());
	}

	@Test
	void anonymousCallsWithoutKeysAreRejected() {
		assertRejected(EtcdError.USER_EMPTY, () -> this.authorizer.checkRenew(Credentials.NONE, null));
		assertRejected(EtcdError.USER_EMPTY, () -> this.authorizer.checkWrite(Credentials.NONE, new Effect()));
	}

	private void assertEndsToken(Runnable change) {
		Credentials token = Credentials.of(this.store.login("alice", "random", 1), null);
		assertThat(read(token).user()).isEqualTo("alice");
		change.run();
		assertRejected(EtcdError.INVALID_AUTH_TOKEN, () -> read(token));
	}

	private void assertUnrestricted(Credentials caller) {
		assertThat(this.authorizer.ranges(caller)).returns(true, CallerRanges::root)
			.returns(List.of(KeyRange.all()), CallerRanges::readable)
			.returns(List.of(KeyRange.all()), CallerRanges::writable);
	}

	private static void assertRejected(EtcdError error, ThrowingCallable call) {
		assertThatThrownBy(call).isSameAs(error.exception());
	}

	private AuthInfo read(Credentials caller) {
		return this.authorizer.checkRead(caller, Requests.range(ByteString.copyFromUtf8("b")));
	}

	private void addUser(String name) {
		apply((batch) -> this.store.addUser(AuthUserAddRequest.newBuilder().setName(name).build(), batch));
	}

	private void grant(Permission.Type type, String key, String end) {
		Permission.Builder permission = Permission.newBuilder()
			.setPermType(type)
			.setKey(ByteString.copyFromUtf8(key))
			.setRangeEnd(ByteString.copyFromUtf8(end));
		apply((batch) -> this.store.grantPermission(
				AuthRoleGrantPermissionRequest.newBuilder().setName("staff").setPerm(permission).build(), batch));
	}

	private void apply(Consumer<WriteBatch> change) {
		WriteBatch batch = this.storage.newBatch();
		change.accept(batch);
		this.storage.write(batch);
		this.store.announce();
		this.store.publish();
	}

	private void restart() {
		this.store.load(this.storage);
	}

	private static KeyRange range(String key, String end) {
		return KeyRange.of(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end));
	}

}
