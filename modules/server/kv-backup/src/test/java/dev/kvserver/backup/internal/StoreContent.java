package dev.kvserver.backup.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;

import static java.util.Objects.requireNonNull;

/**
 * What a store contains, as clients see it.
 *
 * @param keys the keys with their values, revisions and leases
 * @param leases the ids of the leases
 * @param users the names of the users
 */
record StoreContent(Map<String, KeyValue> keys, Set<Long> leases, Set<String> users) {

	StoreContent {
		keys = Map.copyOf(keys);
		leases = Set.copyOf(leases);
		users = Set.copyOf(users);
	}

	static StoreContent of(KvServer server) {
		ByteString all = ByteString.copyFrom(new byte[1]);
		Map<String, KeyValue> keys = new HashMap<>();
		server.store()
			.range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
			.join()
			.getKvsList()
			.forEach((key) -> keys.put(key.getKey().toStringUtf8(), key));
		return new StoreContent(keys, Set.copyOf(ServerInternals.of(server).controls().leases()), Set
			.copyOf(auth(server, (stub) -> stub.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())));
	}

	static <T> T auth(KvServer server, Function<AuthGrpc.AuthBlockingStub, T> call) {
		ManagedChannel channel = InProcessChannelBuilder.forName(requireNonNull(server.options().inProcessName()))
			.build();
		try {
			return call.apply(AuthGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES));
		}
		finally {
			channel.shutdownNow();
		}
	}

	static void addUser(KvServer server, String name) {
		auth(server,
				(stub) -> stub.userAdd(AuthUserAddRequest.newBuilder()
					.setName(name)
					.setOptions(UserAddOptions.newBuilder().setNoPassword(true))
					.build()));
	}

}
