package dev.kvserver.raft.internal.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Notices to the members 1 and 2, which have no addresses. */
class CommitNotifierTests {

	private final ScheduledExecutorService thread = DaemonThreads.timer("notices");

	/** The ids of members to which something was to be sent. */
	private final BlockingQueue<Long> notified = new LinkedBlockingQueue<>();

	private final Map<Long, PeerLink> links = Map.of(1L, link(1), 2L, link(2));

	private final CommitNotifier notices = new CommitNotifier(new MemberIdentity(7, 3), this.thread, this.links,
			TimeUnit.HOURS.toNanos(1));

	private PeerLink link(long id) {
		return PeerLinkTests.link(() -> {
			this.notified.add(id);
			return List.of();
		}, Runnable::run, 1);
	}

	@AfterEach
	void stop() {
		this.thread.shutdown();
	}

	private void commit(long index, long proposer) {
		InternalRaftRequest request = InternalRaftRequest.newBuilder()
			.setHeader(RequestHeader.newBuilder().setID(proposer << 48 | index))
			.build();
		this.notices.committed(List.of(new LogEntry(index, 1, request, null)));
	}

	@Test
	void onlyTheMemberThatHasProposedAnEntryIsNotifiedAtOnce() {
		this.links.values().forEach((link) -> link.matched(1, 5));
		commit(5, 2);
		assertThat(this.notified).containsExactly(2L);
	}

	@Test
	void memberIsNotifiedWhenItHasTheEntryEvenIfOthersWereCommittedMeanwhile() {
		PeerLink first = requireNonNull(this.links.get(1L));
		PeerLink second = requireNonNull(this.links.get(2L));
		first.matched(1, 6);
		commit(5, 2);
		commit(6, 1);
		assertThat(this.notified).containsExactly(1L);
		second.matched(1, 6);
		this.notices.appended();
		assertThat(this.notified).contains(2L);
	}

}
