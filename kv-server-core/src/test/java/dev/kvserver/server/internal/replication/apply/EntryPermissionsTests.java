package dev.kvserver.server.internal.replication.apply;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Alice was an administrator when her requests were logged, and no longer is. */
class EntryPermissionsTests {

	private final AuthStore auth = new AuthStore(new SimpleTokens(300, 1_000), false);

	private final InternalRaftRequest.Builder ofAlice = InternalRaftRequest.newBuilder();

	@BeforeEach
	void revokeTheRole() {
		WriteBatch batch = new MemoryStorage().newBatch();
		for (String name : List.of("root", "alice")) {
			this.auth.addUser(AuthUserAddRequest.newBuilder().setName(name).build(), batch);
			this.auth.grantRole(name, "root", batch);
		}
		this.auth.enable(batch);
		this.ofAlice.setHeader(new AuthInfo("alice", this.auth.current().revision()).header());
		this.auth.revokeRole("alice", "root", batch);
	}

	@Test
	void formerAdministratorCannotTakeTheRoleBack() {
		this.ofAlice.setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("alice").setRole("root"));
		assertThatThrownBy(this::check).isSameAs(EtcdError.PERMISSION_DENIED.exception());
	}

	@Test
	void renewalInTheLogNeedsNoAdministrator() {
		this.ofAlice.setLeaseRenew(LeaseKeepAliveRequest.newBuilder().setID(7));
		assertThatNoException().isThrownBy(this::check);
	}

	private void check() {
		EntryPermissions.check(this.ofAlice.build(), this.auth.current(), new Lessor(2, true));
	}

}
