package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import org.jspecify.annotations.Nullable;

/**
 * Asks other replicas for their states, all at the same time. Used by one thread at a
 * time, unless stated otherwise.
 */
final class ReplicaPoller implements AutoCloseable {

	/** Creates the client for a URL. */
	private final Function<String, ReplicaClient> clientFactory;

	/** How long a poll waits for responses. */
	private final Duration timeout;

	/** Whether replicas with another token can belong to the cluster. */
	private final boolean anyToken;

	private final ExecutorService threads = DaemonThreads.cachedPool("kv-replica-poll");

	private final Map<String, ReplicaClient> replicaClients = new HashMap<>();

	/**
	 * The last request for each URL. The next request is not sent until it has completed.
	 */
	private final Map<String, CompletableFuture<@Nullable ReplicaState>> requests = new HashMap<>();

	private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);

	private volatile boolean stopped;

	/** The clients of the replicas in the last poll, keyed by process number. */
	private volatile Map<Long, ReplicaClient> responded = Map.of();

	ReplicaPoller(Function<String, ReplicaClient> clientFactory, Duration timeout, boolean anyToken) {
		this.clientFactory = clientFactory;
		this.timeout = timeout;
		this.anyToken = anyToken;
	}

	/**
	 * Polls the replicas. Blocks. Responses to the requests of earlier rounds are
	 * ignored, since they can be older than the state of this replica.
	 */
	ClusterView poll(ReplicaState self, Set<String> urls, boolean withSpares) {
		Map<String, CompletableFuture<@Nullable ReplicaState>> sent = send(urls);
		this.round = CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new))
			.exceptionally((failure) -> null)
			.completeOnTimeout(null, this.timeout.toNanos(), TimeUnit.NANOSECONDS);
		if (!this.stopped) {
			this.round.join();
		}
		List<ReplicaState> replicas = new ArrayList<>(List.of(self));
		Map<String, PollFailure> silent = new TreeMap<>();
		Map<Long, ReplicaClient> byProcess = new HashMap<>();
		for (String url : urls.stream().sorted().toList()) {
			ReplicaClient replicaClient = replicaClient(url);
			CompletableFuture<@Nullable ReplicaState> request = sent.get(url);
			ReplicaState state = (request != null && !request.isCompletedExceptionally()) ? request.getNow(null) : null;
			String refusal = (state != null) ? refusal(self, url, state, withSpares) : "";
			if (state == null || !refusal.isEmpty()) {
				silent.put(url, (state == null) ? replicaClient.pollFailure()
						: new PollFailure(refusal, ClusterView.Cause.REFUSAL, Duration.ZERO));
			}
			else if (state.getProcess() != self.getProcess()
					&& byProcess.putIfAbsent(state.getProcess(), replicaClient) == null) {
				replicas.add(state);
			}
		}
		this.responded = byProcess;
		return new ClusterView(replicas, silent, withSpares);
	}

	/** Blocks until the requests that were too slow for the last poll have ended. */
	void awaitResponses() {
		this.requests.values().forEach((request) -> request.exceptionally((failure) -> null).join());
	}

	private Map<String, CompletableFuture<@Nullable ReplicaState>> send(Set<String> urls) {
		for (String url : Set.copyOf(this.replicaClients.keySet())) {
			if (!urls.contains(url)) {
				forget(url);
			}
		}
		Map<String, CompletableFuture<@Nullable ReplicaState>> sent = new HashMap<>();
		for (String url : urls) {
			CompletableFuture<@Nullable ReplicaState> last = this.requests.get(url);
			if (last == null || last.isDone()) {
				sent.put(url, CompletableFuture.supplyAsync(replicaClient(url)::ask, this.threads));
			}
		}
		this.requests.putAll(sent);
		return sent;
	}

	private ReplicaClient replicaClient(String url) {
		return this.replicaClients.computeIfAbsent(url, this.clientFactory);
	}

	private void forget(String url) {
		replicaClient(url).close();
		this.replicaClients.remove(url);
		this.requests.remove(url);
	}

	/** Verifies the responder, since a cached address may now belong to another pod. */
	private String refusal(ReplicaState self, String url, ReplicaState other, boolean withSpares) {
		boolean sameCluster = self.getHasData() && self.getClusterId() == other.getClusterId();
		if (!this.anyToken && !sameCluster && !other.getToken().equals(self.getToken())) {
			return "it has another 'kv.server.store.name' (etcd: --initial-cluster-token)";
		}
		// During discovery, the URL can be a Kubernetes Service that leads to any pod.
		boolean searching = withSpares && self.getVotersCount() == 0 && !other.getVacant();
		if (!searching && !isAt(other, url)) {
			// Drop the connection, so that the next request can reach another address.
			forget(url);
			return other.getPlace().getName() + " responds there";
		}
		return "";
	}

	private static boolean isAt(ReplicaState replica, String url) {
		return replica.getPlace().getPeerUrlsList().contains(url) || replica.getMembersList()
			.stream()
			.anyMatch((member) -> member.getID() == replica.getMemberId() && member.getPeerURLsList().contains(url));
	}

	/** Returns the client of a replica in the last poll. Any thread. */
	@Nullable ReplicaClient of(ReplicaState replica) {
		return this.responded.get(replica.getProcess());
	}

	/**
	 * Stops waiting for responses, in the current poll and in all later ones. Any thread.
	 */
	void stop() {
		this.stopped = true;
		this.round.complete(null);
	}

	@Override
	public void close() {
		this.replicaClients.values().forEach(ReplicaClient::close);
		this.threads.shutdownNow();
	}

}
