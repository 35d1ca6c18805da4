package dev.kvserver.server.internal.engine.autopilot;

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
import dev.kvserver.server.internal.engine.autopilot.Survey.Silence;
import org.jspecify.annotations.Nullable;

/**
 * Asks other replicas for their states, all at the same time. Used by one thread at a
 * time, unless stated otherwise.
 */
final class Surveyor implements AutoCloseable {

	private final Function<String, Contact> newContact;

	private final Duration patience;

	private final boolean anyToken;

	private final ExecutorService threads = DaemonThreads.cachedPool("kv-survey");

	private final Map<String, Contact> contacts = new HashMap<>();

	/** The last request for each URL. No other is sent before it has ended. */
	private final Map<String, CompletableFuture<@Nullable ReplicaState>> requests = new HashMap<>();

	private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);

	private volatile boolean stopped;

	/** The contacts of the replicas in the last survey, by their processes. */
	private volatile Map<Long, Contact> responded = Map.of();

	/**
	 * Creates an instance.
	 * @param newContact creates the contact for a URL
	 * @param patience how long a survey waits for responses
	 * @param anyToken whether replicas with another token can belong to the cluster
	 */
	Surveyor(Function<String, Contact> newContact, Duration patience, boolean anyToken) {
		this.newContact = newContact;
		this.patience = patience;
		this.anyToken = anyToken;
	}

	/**
	 * Makes a survey. Blocks. Responses to the requests of earlier rounds are ignored,
	 * since they can be older than the state of this replica.
	 */
	Survey survey(ReplicaState self, Set<String> urls, boolean withSpares) {
		Map<String, CompletableFuture<@Nullable ReplicaState>> sent = send(urls);
		this.round = CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new))
			.exceptionally((failure) -> null)
			.completeOnTimeout(null, this.patience.toNanos(), TimeUnit.NANOSECONDS);
		if (!this.stopped) {
			this.round.join();
		}
		List<ReplicaState> replicas = new ArrayList<>(List.of(self));
		Map<String, Silence> silent = new TreeMap<>();
		Map<Long, Contact> byProcess = new HashMap<>();
		for (String url : urls.stream().sorted().toList()) {
			Contact contact = contact(url);
			CompletableFuture<@Nullable ReplicaState> request = sent.get(url);
			ReplicaState state = (request != null && !request.isCompletedExceptionally()) ? request.getNow(null) : null;
			String refusal = (state != null) ? refusal(self, url, state, withSpares) : "";
			if (state == null || !refusal.isEmpty()) {
				silent.put(url, (state == null) ? contact.silence()
						: new Silence(refusal, Survey.Cause.REFUSAL, Duration.ZERO));
			}
			else if (state.getProcess() != self.getProcess()
					&& byProcess.putIfAbsent(state.getProcess(), contact) == null) {
				replicas.add(state);
			}
		}
		this.responded = byProcess;
		return new Survey(replicas, silent, withSpares);
	}

	/** Blocks until the requests that were too slow for the last survey have ended. */
	void awaitResponses() {
		this.requests.values().forEach((request) -> request.exceptionally((failure) -> null).join());
	}

	private Map<String, CompletableFuture<@Nullable ReplicaState>> send(Set<String> urls) {
		for (String url : Set.copyOf(this.contacts.keySet())) {
			if (!urls.contains(url)) {
				forget(url);
			}
		}
		Map<String, CompletableFuture<@Nullable ReplicaState>> sent = new HashMap<>();
		for (String url : urls) {
			CompletableFuture<@Nullable ReplicaState> last = this.requests.get(url);
			if (last == null || last.isDone()) {
				sent.put(url, CompletableFuture.supplyAsync(contact(url)::ask, this.threads));
			}
		}
		this.requests.putAll(sent);
		return sent;
	}

	private Contact contact(String url) {
		return this.contacts.computeIfAbsent(url, this.newContact);
	}

	private void forget(String url) {
		contact(url).close();
		this.contacts.remove(url);
		this.requests.remove(url);
	}

	/** Verifies the responder, since a cached address may now belong to another pod. */
	private String refusal(ReplicaState self, String url, ReplicaState other, boolean withSpares) {
		boolean sameCluster = self.getHasData() && self.getClusterId() == other.getClusterId();
		if (!this.anyToken && !sameCluster && !other.getToken().equals(self.getToken())) {
			return "it has another 'kv.cluster.token' (etcd: --initial-cluster-token)";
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

	/** Returns the contact of a replica in the last survey. Any thread. */
	@Nullable Contact of(ReplicaState replica) {
		return this.responded.get(replica.getProcess());
	}

	/** Ends the wait for responses, also of later surveys. Any thread. */
	void stop() {
		this.stopped = true;
		this.round.complete(null);
	}

	@Override
	public void close() {
		this.contacts.values().forEach(Contact::close);
		this.threads.shutdownNow();
	}

}
