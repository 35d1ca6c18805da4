package dev.kvserver.sample.cluster;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.Empty;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** HTTP API for the instances of the application and their leader. */
@RestController
@RequestMapping("/api/instances")
class InstanceController {

	private final KvLeadership leadership;

	private final IdentityGrpc.IdentityBlockingStub anyInstance;

	/** Empty if the application uses an external server. */
	private final ObjectProvider<KvServer> server;

	private volatile String clusterLeader = "";

	/** Without a majority, the last known leader may no longer be the leader. */
	private volatile boolean majority = true;

	InstanceController(KvLeadership leadership, GrpcChannelFactory channels, ObjectProvider<KvServer> server) {
		this.server = server;
		this.leadership = leadership;
		this.anyInstance = IdentityGrpc.newBlockingStub(channels.createChannel("etcd:///cluster-sample"));
	}

	@GetMapping
	Instances instances() {
		String leader = this.majority ? this.leadership.leader(RetiredFlags.ROLE) : null;
		// After a crash, the old candidacy remains until its lease expires.
		List<String> all = this.leadership.candidates(RetiredFlags.ROLE).stream().distinct().toList();
		return new Instances(this.leadership.identity(), leader, all, this.clusterLeader, this.majority,
				this.server.stream().flatMap(InstanceController::members).toList());
	}

	private static Stream<ClusterMember> members(KvServer server) {
		KvClusterStatus cluster = server.cluster();
		return Stream.ofNullable(cluster)
			.flatMap((known) -> known.members().stream())
			.map((member) -> new ClusterMember(
					member.name().isEmpty() ? String.join(", ", member.peerUrls()) : member.name(), member.learner(),
					member.healthy()));
	}

	@EventListener
	void clusterLeaderChanged(KvClusterLeaderEvent event) {
		this.clusterLeader = event.leaderName();
		this.majority = event.leaderId() != 0;
	}

	/** Calls the instances in turn, and returns the name of the one that was called. */
	@GetMapping("/next")
	String next() {
		return this.anyInstance.get(Empty.getDefaultInstance()).getValue();
	}

	@ExceptionHandler(StatusRuntimeException.class)
	ResponseEntity<ProblemDetail> callFailed() {
		return ResponseEntity
			.of(ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, "no instance is available"))
			.header("Retry-After", "5")
			.build();
	}

	/**
	 * The instances of the application.
	 *
	 * @param self the instance that sends the response
	 * @param leader the leader, {@code null} if there is none or the cluster has no
	 * majority
	 * @param all the names of all instances
	 * @param clusterLeader the member that leads the cluster of servers, empty if there
	 * is none
	 * @param majority whether that cluster can process requests
	 * @param members the cluster's members, empty for a single server
	 */
	record Instances(String self, @Nullable String leader, List<String> all, String clusterLeader, boolean majority,
			List<ClusterMember> members) {

	}

	/**
	 * A member of the cluster of servers.
	 *
	 * @param name its name, or its peer URLs until its first startup
	 * @param learner whether it does not vote yet
	 * @param healthy whether it responds, and has caught up with a leader
	 */
	record ClusterMember(String name, boolean learner, boolean healthy) {

	}

}
