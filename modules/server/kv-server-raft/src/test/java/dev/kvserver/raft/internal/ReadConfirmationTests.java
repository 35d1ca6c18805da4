package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import dev.kvserver.raft.internal.peer.MemberNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The heartbeats that confirm a read share one callback of SOFAJRaft. */
@Tag("integration")
class ReadConfirmationTests {

	private static final int TIMEOUT_MILLIS = 60_000;

	/** With five members, the leader and one follower would then confirm a read. */
	@Test
	void refusalIsNotCountedAsAConfirmation(@TempDir Path directory) throws InterruptedException {
		try (ToyCluster cluster = new ToyCluster(directory, 2)) {
			ToyMember leader = cluster.leader();
			ToyMember follower = cluster.follower();
			BlockingQueue<Boolean> counted = new LinkedBlockingQueue<>();
			CompletableFuture<Boolean> replaced = new CompletableFuture<>();
			heartbeat(leader, follower, 0, new RpcResponseClosureAdapter<>() {

				@Override
				public void setResponse(AppendEntriesResponse response) {
					super.setResponse(response);
					if (response.getSuccess()) {
						replaced.complete(true);
						return;
					}
					// A confirmation arrives before the refusal is counted, if it can.
					heartbeat(leader, follower, leader.consensus().leadership().term(), this);
					replaced.completeOnTimeout(false, 4 * ToyMember.HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS).join();
				}

				@Override
				public synchronized void run(Status status) {
					counted.add(status.isOk() && getResponse().getSuccess());
				}

			});
			assertThat(List.of(counted.take(), counted.take())).contains(false);
		}
	}

	private static void heartbeat(ToyMember from, ToyMember to, long term,
			RpcResponseClosureAdapter<AppendEntriesResponse> callback) {
		NodeImpl node = from.node().jraft();
		PeerId target = MemberNames.of(to.id());
		AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
			.setGroupId(node.getGroupId())
			.setServerId(node.getServerId().toString())
			.setPeerId(target.toString())
			.setTerm(term)
			.setPrevLogIndex(0)
			.setPrevLogTerm(0)
			.setCommittedIndex(0)
			.build();
		assertThat(node.getRpcService().appendEntries(target.getEndpoint(), request, TIMEOUT_MILLIS, callback))
			.isNotNull();
	}

}
