package dev.kvserver.server.internal.store.auth;

import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AuthStoreTests {

	private static final KeyRange KEY = KeyRange.single(new byte[] { 'k' });

	private final MemoryStorage storage = new MemoryStorage();

	private final WriteBatch batch = this.storage.newBatch();

	private final AuthStore store = new AuthStore(new SimpleTokens(300, 1_000), false);

	@Test
	void enablingAuthRequiresTheUserRootWithTheRoleRoot() {
		assertRejected(EtcdError.ROOT_USER_NOT_EXIST, () -> this.store.enable(this.batch));
		addUser("root");
		assertRejected(EtcdError.ROOT_ROLE_NOT_EXIST, () -> this.store.enable(this.batch));
		this.store.grantRole("root", "root", this.batch);
		long revision = this.store.current().revision();
		this.store.enable(this.batch);
		this.store.enable(this.batch);
		assertThat(this.store.current().enabled()).isTrue();
		assertThat(this.store.current().revision()).isEqualTo(revision);
		this.store.disable(this.batch);
		this.store.disable(this.batch);
		assertThat(this.store.current().revision()).isEqualTo(revision + 1);
	}

	@Test
	void theListenerIsCalledWhenAChangeIsPublished() {
		AtomicInteger calls = new AtomicInteger();
		this.store.onChange(calls::incrementAndGet);
		enable();
		assertThat(calls).hasValue(0);
		this.store.publish();
		this.store.publish();
		assertThat(calls).hasValue(1);
		this.store.disable(this.batch);
		this.store.publish();
		this.store.enable(this.batch);
		this.store.publish();
		assertThat(calls).hasValue(3);
	}

	@Test
	void aTokenIsValidIfAuthWasDisabledAndEnabledInTheSameBatch() {
		enable();
		String old = this.store.login("root", "a", 1);
		this.store.publish();
		this.store.disable(this.batch);
		this.store.enable(this.batch);
		String token = this.store.login("root", "b", 2);
		this.store.publish();
		assertThat(this.store.tokens().find(token, this.store.state())).isNotNull();
		assertThat(this.store.tokens().find(old, this.store.state())).isNull();
	}

	@Test
	void rootCannotBeRemovedWhileAuthIsEnabled() {
		enable();
		this.store.addRole("root", this.batch);
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> this.store.deleteUser("root", this.batch));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> this.store.deleteRole("root", this.batch));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> this.store.revokeRole("root", "root", this.batch));
		this.store.disable(this.batch);
		this.store.deleteRole("root", this.batch);
		this.store.deleteUser("root", this.batch);
		assertThat(this.store.current().userNames()).isEmpty();
	}

	@Test
	void invalidChangesAreRejected() {
		assertRejected(EtcdError.USER_EMPTY, () -> addUser(""));
		assertRejected(EtcdError.REQUEST_TOO_LARGE, () -> addUser("x".repeat(32_769)));
		assertRejected(EtcdError.USER_NOT_FOUND, () -> this.store.deleteUser("u", this.batch));
		assertRejected(EtcdError.USER_NOT_FOUND, () -> this.store.grantRole("u", "r", this.batch));
		assertRejected(EtcdError.REQUEST_TOO_LARGE, () -> this.store.addRole("x".repeat(32_769), this.batch));
		assertRejected(EtcdError.ROLE_EMPTY, () -> this.store.addRole("", this.batch));
		assertRejected(EtcdError.ROLE_NOT_FOUND, () -> this.store.deleteRole("r", this.batch));
		addUser("u");
		assertRejected(EtcdError.USER_ALREADY_EXIST, () -> addUser("u"));
		assertRejected(EtcdError.ROLE_NOT_FOUND, () -> this.store.grantRole("u", "r", this.batch));
		assertRejected(EtcdError.ROLE_NOT_GRANTED, () -> this.store.revokeRole("u", "r", this.batch));
		assertRejected(EtcdError.AUTH_NOT_ENABLED, () -> this.store.login("u", "a", 1));
		this.store.addRole("r", this.batch);
		assertRejected(EtcdError.ROLE_ALREADY_EXIST, () -> this.store.addRole("r", this.batch));
		assertRejected(EtcdError.PERMISSION_NOT_GRANTED,
				() -> this.store.revokePermission(
						AuthRoleRevokePermissionRequest.newBuilder().setRole("r").setKey(utf8("k")).build(),
						this.batch));
		assertRejected(EtcdError.NO_PASSWORD_USER,
				() -> this.store.changePassword(
						AuthUserChangePasswordRequest.newBuilder().setName("u").setHashedPassword("abc").build(),
						this.batch));
		enable();
		assertRejected(EtcdError.AUTH_FAILED, () -> this.store.login("nobody", "a", 1));
	}

	/** A permission on an empty range must not become one on all keys. */
	@Test
	void permissionsOnEmptyRangesAreRejected() {
		this.store.addRole("r", this.batch);
		assertRejected(EtcdError.PERMISSION_NOT_GIVEN, () -> this.store
			.grantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("absent").build(), this.batch));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> grant("absent", Permission.Type.READ, "", ""));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> grant("r", Permission.Type.READ, "", "\0"));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> grant("r", Permission.Type.READ, "k", "k"));
		assertRejected(EtcdError.INVALID_AUTH_MGMT, () -> grant("r", Permission.Type.READ, "k", "a"));
		assertRejected(EtcdError.ROLE_NOT_FOUND, () -> grant("absent", Permission.Type.READ, "k", ""));
	}

	@Test
	void aPermissionGrantedAgainChangesItsType() {
		this.store.addRole("r", this.batch);
		addUser("u");
		this.store.grantRole("u", "r", this.batch);
		grant("r", Permission.Type.READ, "k", "");
		enable();
		AuthInfo caller = new AuthInfo("u", this.store.current().revision());
		this.store.current().checkRead(caller, KEY);
		assertRejected(EtcdError.PERMISSION_DENIED, () -> this.store.current().checkWrite(caller, KEY));
		grant("r", Permission.Type.WRITE, "k", "");
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.store.current().checkWrite(caller, KEY));
		AuthInfo now = new AuthInfo("u", this.store.current().revision());
		this.store.current().checkWrite(now, KEY);
		assertRejected(EtcdError.PERMISSION_DENIED, () -> this.store.current().checkRead(now, KEY));
	}

	@Test
	void aGrantReplacesTheOneOnItsRangeBesideOthersWithTheSameKey() {
		this.store.addRole("r", this.batch);
		grant("r", Permission.Type.READ, "cfg/", "");
		grant("r", Permission.Type.READWRITE, "cfg/", "cfg0");
		grant("r", Permission.Type.READ, "cfg/", "cfg0");
		assertThat(this.store.current().role("r")).isEqualTo(
				role(permission(Permission.Type.READ, "cfg/", ""), permission(Permission.Type.READ, "cfg/", "cfg0")));
	}

	/** Their order does not tell which one was granted last. */
	@Test
	void duplicatesFromEtcdAllCountUntilTheirRangeIsGrantedOrRevoked() {
		Permission read = permission(Permission.Type.READ, "k", "l");
		Role imported = role(read, permission(Permission.Type.READWRITE, "k", "l"), read);
		AuthBuckets.put(this.batch, imported);
		this.storage.write(this.batch);
		this.store.load(this.storage);
		assertThat(this.store.current().role("r")).isEqualTo(imported);
		grant("r", Permission.Type.READ, "k", "l");
		assertThat(this.store.current().role("r")).isEqualTo(role(read));
		this.store.load(this.storage);
		this.store.revokePermission(AuthRoleRevokePermissionRequest.newBuilder()
			.setRole("r")
			.setKey(utf8("k"))
			.setRangeEnd(utf8("l"))
			.build(), this.batch);
		assertThat(this.store.current().role("r")).isEqualTo(role());
	}

	@Test
	void unknownUsersHaveNoPermissions() {
		enable();
		AuthInfo ghost = new AuthInfo("ghost", this.store.current().revision());
		assertRejected(EtcdError.PERMISSION_DENIED, () -> this.store.current().checkRead(ghost, KEY));
		assertRejected(EtcdError.USER_NOT_FOUND, () -> this.store.current().checkAdmin(ghost));
		assertRejected(EtcdError.USER_EMPTY, () -> this.store.current().checkRead(AuthInfo.ANONYMOUS, KEY));
		assertRejected(EtcdError.USER_EMPTY, () -> this.store.current().checkAdmin(AuthInfo.ANONYMOUS));
		assertRejected(EtcdError.USER_EMPTY, () -> this.store.current().checkUser(AuthInfo.ANONYMOUS));
		this.store.current().checkRead(AuthInfo.EMBEDDER, KEY);
		this.store.current().checkUnchanged(AuthInfo.EMBEDDER);
	}

	@Test
	void deletingARoleRevokesItFromItsUsers() {
		this.store.addRole("r", this.batch);
		addUser("u");
		this.store.grantRole("u", "r", this.batch);
		this.store.deleteRole("r", this.batch);
		this.store.addRole("r", this.batch);
		User user = this.store.current().user("u");
		assertThat(user).isNotNull().extracting(User::getRolesCount).isEqualTo(0);
	}

	@Test
	void readersSeeChangesWhenTheyArePublished() {
		addUser("u");
		assertThat(this.store.state().userNames()).isEmpty();
		this.store.publish();
		assertThat(this.store.state().userNames()).containsExactly("u");
	}

	/**
	 * Data that was written after a revocation becomes readable between the two calls.
	 */
	@Test
	void aReadWithOldPermissionsFailsBeforeNewOnesArePublished() {
		enable();
		this.store.announce();
		this.store.publish();
		AuthInfo reader = new AuthInfo("root", this.store.state().revision());
		this.store.addRole("r", this.batch);
		this.store.announce();
		this.store.checkUnchanged(reader);
		this.store.grantRole("root", "r", this.batch);
		this.store.checkUnchanged(reader);
		this.store.announce();
		assertThat(this.store.state().revision()).isEqualTo(reader.revision());
		assertRejected(EtcdError.AUTH_OLD_REVISION, () -> this.store.checkUnchanged(reader));
		this.store.checkUnchanged(AuthInfo.EMBEDDER);
		this.store.publish();
		this.store.checkUnchanged(new AuthInfo("root", this.store.state().revision()));
	}

	/** As in etcd's database: the buckets auth, authUsers and authRoles. */
	@Test
	void theBucketsHaveEtcdsFormat() {
		addUser("u");
		this.store.addRole("r", this.batch);
		grant("r", Permission.Type.READWRITE, "k", "l");
		this.store.grantRole("u", "r", this.batch);
		addUser("root");
		this.store.grantRole("root", "root", this.batch);
		this.store.enable(this.batch);
		this.storage.write(this.batch);
		User user = User.newBuilder()
			.setName(utf8("u"))
			.setPassword(utf8("hash"))
			.addRoles("r")
			.setOptions(UserAddOptions.getDefaultInstance())
			.build();
		Role role = Role.newBuilder()
			.setName(utf8("r"))
			.addKeyPermission(Permission.newBuilder()
				.setPermType(Permission.Type.READWRITE)
				.setKey(utf8("k"))
				.setRangeEnd(utf8("l")))
			.build();
		assertThat(this.storage.get(Bucket.AUTH_USERS, bytes("u"))).isEqualTo(user.toByteArray());
		assertThat(this.storage.get(Bucket.AUTH_ROLES, bytes("r"))).isEqualTo(role.toByteArray());
		assertThat(this.storage.get(Bucket.AUTH, bytes("authEnabled"))).containsExactly(1);
		assertThat(this.storage.get(Bucket.AUTH, bytes("authRevision"))).containsExactly(0, 0, 0, 0, 0, 0, 0, 7);
		AuthStore loaded = new AuthStore(new SimpleTokens(300, 1_000), false);
		loaded.load(this.storage);
		assertThat(loaded.state().enabled()).isTrue();
		assertThat(loaded.state().revision()).isEqualTo(7);
		assertThat(loaded.state().user("u")).isEqualTo(user);
		loaded.state().checkWrite(new AuthInfo("u", 7), KEY);
	}

	@Test
	void rolesAndPermissionsAreSortedAsInEtcd() {
		addUser("u");
		for (String name : List.of("r", "q")) {
			this.store.addRole(name, this.batch);
			this.store.grantRole("u", name, this.batch);
			grant("r", Permission.Type.READ, name, "");
		}
		assertThat(requireNonNull(this.store.current().user("u")).getRolesList()).containsExactly("q", "r");
		assertThat(this.store.current().role("r"))
			.isEqualTo(role(permission(Permission.Type.READ, "q", ""), permission(Permission.Type.READ, "r", "")));
	}

	private void enable() {
		addUser("root");
		this.store.grantRole("root", "root", this.batch);
		this.store.enable(this.batch);
	}

	private void addUser(String name) {
		String hash = Base64.getEncoder().encodeToString(bytes("hash"));
		this.store.addUser(AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(hash).build(), this.batch);
	}

	private void grant(String role, Permission.Type type, String key, String end) {
		this.store.grantPermission(
				AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission(type, key, end)).build(),
				this.batch);
	}

	private static Permission permission(Permission.Type type, String key, String end) {
		return Permission.newBuilder().setPermType(type).setKey(utf8(key)).setRangeEnd(utf8(end)).build();
	}

	private static Role role(Permission... permissions) {
		return Role.newBuilder().setName(utf8("r")).addAllKeyPermission(List.of(permissions)).build();
	}

	private static void assertRejected(EtcdError error, ThrowingCallable change) {
		assertThatThrownBy(change).isSameAs(error.exception());
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

	private static byte[] bytes(String text) {
		return utf8(text).toByteArray();
	}

}
