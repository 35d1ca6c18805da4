package dev.kvserver.server;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Requests that are applied after a change of users (etcd-contract section 2.13).
 */
class LateRequestTests {

	/** The revision of the auth store after the three changes in {@link #enable()}. */
	private static final long REVISION = 4;

	private final SimulatedServer server = new SimulatedServer(new SimulatedDisk(), new SimulatedStorage(), true);

	@Test
	void requestIsRejectedIfUsersHaveChangedMeanwhile() {
		enable();
		List<String> alone = propose(put());
		this.server.turn();
		assertThat(alone).containsExactly("done");
		List<String> before = propose(put());
		List<String> change = propose(stamped().setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("another")));
		List<String> after = propose(put());
		this.server.turn();
		assertThat(before).containsExactly("done");
		assertThat(change).containsExactly("done");
		assertThat(after).containsExactly(EtcdError.AUTH_OLD_REVISION.text());
	}

	private void enable() {
		propose(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
		propose(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("root")));
		propose(InternalRaftRequest.newBuilder()
			.setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
		List<String> enabled = propose(
				InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
		this.server.turn();
		assertThat(enabled).containsExactly("done");
	}

	private static InternalRaftRequest.Builder put() {
		return stamped().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")));
	}

	private static InternalRaftRequest.Builder stamped() {
		return InternalRaftRequest.newBuilder()
			.setHeader(RequestHeader.newBuilder().setUsername("root").setAuthRevision(REVISION));
	}

	/** Returns the outcome, once the server has processed the request. */
	private List<String> propose(InternalRaftRequest.Builder request) {
		List<String> outcome = new ArrayList<>();
		this.server.propose(request.build(), Completion.of((response) -> outcome.add("done"),
				(failure) -> outcome.add(String.valueOf(failure.getMessage()))));
		return outcome;
	}

}
