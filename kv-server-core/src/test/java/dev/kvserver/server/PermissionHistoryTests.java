package dev.kvserver.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.server.AccessCells.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random grants and revocations beside a model of this sentence: a user can read, watch
 * or write a range exactly if each of its keys is in a range whose last grant to one of
 * the user's roles allows that, and was not revoked.
 */
class PermissionHistoryTests {

	private static final int STEPS = 250;

	private static final List<String> USERS = List.of("alice", "bob");

	private static final List<String> ROLES = List.of("first", "second");

	private static final List<Permission.Type> TYPES = List.of(Permission.Type.READ, Permission.Type.WRITE,
			Permission.Type.READWRITE);

	private static final List<Range> RANGES = List.of(new Range("a", ""), new Range("a", "b"), new Range("a", "c"),
			new Range("b", ""), new Range("b", "c"), new Range("b", "\0"));

	/** Each bound of a range, and a key between any two of them. */
	private static final List<String> KEYS = List.of("a", "a1", "b", "b1", "c");

	private final AuthServer server = AuthServer.open();

	private final Map<Grant, Permission.Type> grants = new HashMap<>();

	private final Set<Holder> holders = new HashSet<>();

	private final Map<String, Channel> logins = new HashMap<>();

	private final List<String> history = new ArrayList<>();

	private final Set<String> outcomes = new HashSet<>();

	@AfterEach
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4 })
	void usersHaveExactlyThePermissionsOfTheModel(long seed) throws InterruptedException {
		this.server.enable();
		this.logins.put("root", this.server.login("root"));
		USERS.forEach(this::addUser);
		ROLES.forEach(this::addRole);
		SplittableRandom random = new SplittableRandom(seed);
		for (int step = 0; step < STEPS; step++) {
			Access access = new Access(pick(random, USERS), pick(random, RANGES));
			change(random, access.user(), pick(random, ROLES), access.range());
			checkRequests(access);
			checkRequests(new Access(pick(random, USERS), pick(random, RANGES)));
			checkWatch(access);
		}
		assertThat(this.outcomes).as("each of three operations was allowed and denied").hasSize(6);
	}

	private static <T> T pick(SplittableRandom random, List<T> values) {
		return values.get(random.nextInt(values.size()));
	}

	private void change(SplittableRandom random, String user, String role, Range range) {
		switch (random.nextInt(24)) {
			case 0 -> {
				manage(true, AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(user).build());
				this.holders.removeIf((holder) -> holder.user().equals(user));
				addUser(user);
			}
			case 1 -> {
				manage(true, AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.newBuilder().setRole(role).build());
				this.holders.removeIf((holder) -> holder.role().equals(role));
				this.grants.keySet().removeIf((grant) -> grant.role().equals(role));
				addRole(role);
			}
			case 2, 3 -> manage(this.holders.remove(new Holder(user, role)), AuthGrpc.getUserRevokeRoleMethod(),
					AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
			case 4, 5, 6, 7 -> {
				this.holders.add(new Holder(user, role));
				manage(true, AuthGrpc.getUserGrantRoleMethod(),
						AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
			}
			case 8, 9, 10, 11 -> revoke(role, range);
			default -> grant(role, range, pick(random, TYPES));
		}
	}

	private void addUser(String user) {
		manage(true, AuthGrpc.getUserAddMethod(),
				AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
		this.logins.put(user, this.server.login(user));
	}

	private void addRole(String role) {
		manage(true, AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(role).build());
	}

	private void grant(String role, Range range, Permission.Type type) {
		this.grants.put(new Grant(role, range), type);
		Permission.Builder permission = Permission.newBuilder()
			.setPermType(type)
			.setKey(range.key())
			.setRangeEnd(range.rangeEnd());
		manage(true, AuthGrpc.getRoleGrantPermissionMethod(),
				AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
	}

	private void revoke(String role, Range range) {
		manage(this.grants.remove(new Grant(role, range)) != null, AuthGrpc.getRoleRevokePermissionMethod(),
				AuthRoleRevokePermissionRequest.newBuilder()
					.setRole(role)
					.setKey(range.key())
					.setRangeEnd(range.rangeEnd())
					.build());
	}

	private <Q extends Message> void manage(boolean valid, MethodDescriptor<Q, ?> method, Q request) {
		this.history.add("\n" + method.getBareMethodName() + " " + request.toString().replace('\n', ' '));
		assertThat(AuthServer.call(channel("root"), method, request).getCode()).as("%s", this.history)
			.isEqualTo(valid ? Status.Code.OK : Status.Code.FAILED_PRECONDITION);
	}

	private void checkRequests(Access access) {
		Range range = access.range();
		check("read", access, Permission.Type.READ,
				isAllowed(access, KVGrpc.getRangeMethod(), AccessCells.range(range.start(), range.end())));
		check("delete", access, Permission.Type.WRITE, isAllowed(access, KVGrpc.getDeleteRangeMethod(),
				DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.rangeEnd()).build()));
	}

	private <Q extends Message> boolean isAllowed(Access access, MethodDescriptor<Q, ?> method, Q request) {
		Status status = AuthServer.call(channel(access.user()), method, request);
		assertThat(status.getCode()).isIn(Status.Code.OK, Status.Code.PERMISSION_DENIED);
		return status.isOk();
	}

	private void checkWatch(Access access) throws InterruptedException {
		WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
			.setKey(access.range().key())
			.setRangeEnd(access.range().rangeEnd());
		TestCall<?, WatchResponse> call = TestCall.open(channel(access.user()), WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(create).build());
		check("watch", access, Permission.Type.READ, !call.next().getCanceled());
		call.cancel();
	}

	private void check(String operation, Access access, Permission.Type needed, boolean allowed) {
		boolean expected = KEYS.stream()
			.filter(access.range()::contains)
			.allMatch((key) -> isGranted(access.user(), key, needed));
		assertThat(allowed).as("%s of %s after %s", operation, access, this.history).isEqualTo(expected);
		this.outcomes.add(operation + " " + allowed);
	}

	private boolean isGranted(String user, String key, Permission.Type needed) {
		return this.grants.entrySet()
			.stream()
			.filter((each) -> each.getValue() == needed || each.getValue() == Permission.Type.READWRITE)
			.map(Map.Entry::getKey)
			.anyMatch((grant) -> grant.range().contains(key) && this.holders.contains(new Holder(user, grant.role())));
	}

	private Channel channel(String user) {
		return requireNonNull(this.logins.get(user));
	}

	private record Grant(String role, Range range) {
	}

	private record Holder(String user, String role) {
	}

	private record Access(String user, Range range) {
	}

	private record Range(String start, String end) {

		boolean contains(String key) {
			return this.end.isEmpty() ? key.equals(this.start)
					: key.compareTo(this.start) >= 0 && (this.end.equals("\0") || key.compareTo(this.end) < 0);
		}

		ByteString key() {
			return utf8(this.start);
		}

		ByteString rangeEnd() {
			return utf8(this.end);
		}

	}

}
