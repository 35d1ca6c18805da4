package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes {@link KvClusterLeaderEvent}. Starts after all other beans, so that their
 * listeners receive the first event, and stops before them.
 */
public final class ClusterLeaderPublisher implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLeaderPublisher.class);

	private static final long NAME_RETRY_MILLIS = 100;

	private final KvServer server;

	private final ApplicationEventPublisher events;

	private volatile @Nullable Running running;

	public ClusterLeaderPublisher(KvServer server, ApplicationEventPublisher events) {
		this.server = server;
		this.events = events;
	}

	@Override
	public void start() {
		this.running = new Running();
	}

	@Override
	public void stop() {
		Running current = this.running;
		this.running = null;
		if (current != null) {
			current.stop();
		}
	}

	@Override
	public boolean isRunning() {
		return this.running != null;
	}

	/** The state of the publisher between a start and the next stop. */
	private final class Running {

		/** This executor only has a thread while there is something to publish. */
		private final ScheduledExecutorService executor = DaemonThreads.timer("kv-cluster-events");

		private final Runnable forget = ClusterLeaderPublisher.this.server
			.onLeaderChange(() -> this.executor.execute(this::publish));

		/** Used by one task at a time. */
		private @Nullable KvClusterLeaderEvent last;

		Running() {
			this.executor.execute(this::publish);
		}

		@SuppressWarnings("FutureReturnValueIgnored") // it logs its failures
		private void publish() {
			KvClusterLeaderEvent event = event();
			if (event.leaderId() != 0 && event.leaderName().isEmpty()) {
				// The leader has no name yet, so retry: the members of a new cluster
				// publish their names after they have joined it.
				this.executor.schedule(this::publish, NAME_RETRY_MILLIS, TimeUnit.MILLISECONDS);
				return;
			}
			KvClusterLeaderEvent before = this.last;
			this.last = event;
			if (before == null || before.leaderId() != event.leaderId()) {
				try {
					ClusterLeaderPublisher.this.events.publishEvent(event);
				}
				catch (Throwable ex) {
					logger.error("A listener for {} has failed", event, ex);
				}
			}
		}

		private KvClusterLeaderEvent event() {
			KvServerStatus status = ManagedServer.statusOf(ClusterLeaderPublisher.this.server);
			if (status == null) {
				return eventWithoutMember(ClusterLeaderPublisher.this.server.cluster());
			}
			long leader = status.leaderId();
			String name = status.members()
				.stream()
				.filter((member) -> member.getID() == leader)
				.findFirst()
				.map(Member::getName)
				.orElse("");
			return KvClusterLeaderEvent.of(leader, name, leader == status.memberId());
		}

		private KvClusterLeaderEvent eventWithoutMember(@Nullable KvClusterStatus cluster) {
			if (cluster == null || !ClusterLeaderPublisher.this.server.health().up()) {
				// The server is being reopened.
				return KvClusterLeaderEvent.of(0, "", false);
			}
			String name = cluster.members()
				.stream()
				.filter((member) -> member.id() == cluster.leaderId())
				.findFirst()
				.map(MemberStatus::name)
				.orElse("");
			return KvClusterLeaderEvent.of(cluster.leaderId(), name, false);
		}

		void stop() {
			this.forget.run();
			this.executor.shutdown();
		}

	}

}
