package dev.kvserver.conformance.coordination;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import org.jspecify.annotations.Nullable;

/**
 * A model of the queues, which determines what to wait for after each {@link Act}: the
 * number of events, the calls that end, and the number of observed leaders. It does not
 * check the content of responses, which is compared between the servers.
 *
 * <pre>
 * name "a":  a/1 (created at 4, holds)  &lt;-  a/3 (at 6, waits)  &lt;-  a/2 (at 7, waits)
 * </pre>
 */
final class Queues {

	private final Map<String, Entry> entries = new TreeMap<>();

	private final TreeSet<Long> leases = new TreeSet<>();

	private final Map<Integer, Waiting> waiting = new TreeMap<>();

	private final Map<Integer, Observer> observers = new TreeMap<>();

	private long revision = 1;

	private int events;

	/**
	 * Applies a step.
	 * @return the waiting calls that end, by their clients
	 */
	Map<Integer, Waiting> take(Act act) {
		if (act instanceof Act.Grant grant) {
			this.leases.add(grant.lease());
		}
		else if (act instanceof Act.Revoke revoke) {
			this.leases.remove(revoke.lease());
			delete(keysOf(revoke.lease()));
		}
		else if (act instanceof Act.Lock lock) {
			enter(lock.client(), lock.name(), lock.lease(), "", true);
		}
		else if (act instanceof Act.Campaign campaign) {
			enter(campaign.client(), campaign.name(), campaign.lease(), campaign.value(), false);
		}
		else if (act instanceof Act.Unlock unlock) {
			delete(List.of(unlock.key()));
		}
		else {
			takeOfCandidates(act);
		}
		return endWaiting();
	}

	private void takeOfCandidates(Act act) {
		if (act instanceof Act.Proclaim proclaim) {
			currentKey(proclaim.leader())
				.ifPresent((key) -> put(key, proclaim.value(), entry(key).orElseThrow().lease()));
		}
		else if (act instanceof Act.Resign resign) {
			currentKey(resign.leader()).ifPresent((key) -> delete(List.of(key)));
		}
		else if (act instanceof Act.Observe observe) {
			Observer observer = new Observer(observe.name());
			this.observers.put(observe.client(), observer);
			observer.look();
		}
		else if (act instanceof Act.Cancel cancel) {
			leave(cancel.client());
		}
		else if (act instanceof Act.Drop drop) {
			leave(drop.client());
		}
	}

	/**
	 * Returns the key that the next step writes again on the candidate, but not on etcd.
	 */
	Optional<String> rewrittenByCandidate(Act act) {
		if (act instanceof Act.Campaign campaign) {
			String key = key(campaign.name(), campaign.lease());
			return entry(key).filter((own) -> own.value().equals(campaign.value())).map((own) -> key);
		}
		return (act instanceof Act.Lock lock)
				? Optional.of(key(lock.name(), lock.lease())).filter(this.entries::containsKey) : Optional.empty();
	}

	/**
	 * Returns the key that only etcd deletes if a client leaves, since another call has
	 * written it.
	 */
	Optional<String> keptByCandidate(int client) {
		return waiting(client).filter((call) -> {
			Entry own = this.entries.get(call.key());
			return own != null && own.modified() != call.entered() && (call.lock() || own.created() == call.created());
		}).map(Waiting::key);
	}

	/** Whether etcd lets a call win although it has lost its place. */
	boolean winsOnlyOnEtcd(Waiting call) {
		return entry(call.key()).map((own) -> own.created() != call.created()).orElse(!call.lock());
	}

	/** Whether a call returns without waiting for others. */
	boolean returnsImmediately(String name, long lease) {
		Entry own = this.entries.get(key(name, lease));
		if (own == null) {
			return !this.leases.contains(lease) || queue(name).isEmpty();
		}
		return olderThan(name, own.created()).isEmpty();
	}

	/** Returns the keys under a name, with the oldest first. */
	List<String> queue(String name) {
		return olderThan(name, Long.MAX_VALUE);
	}

	/** Returns the key of a candidate in an election, as the server does. */
	LeaderKey leaderKey(String name, String key) {
		Entry entry = entry(key).orElseThrow();
		return LeaderKey.newBuilder()
			.setName(ByteString.copyFromUtf8(name))
			.setKey(ByteString.copyFromUtf8(key))
			.setRev(entry.created())
			.setLease(entry.lease())
			.build();
	}

	boolean isLive(long lease) {
		return this.leases.contains(lease);
	}

	Optional<Entry> entry(String key) {
		return Optional.ofNullable(this.entries.get(key));
	}

	/** Returns the waiting call of a client. */
	Optional<Waiting> waiting(int client) {
		return Optional.ofNullable(this.waiting.get(client));
	}

	/** Whether a client has a running call. */
	boolean isBusy(int client) {
		return this.waiting.containsKey(client) || this.observers.containsKey(client);
	}

	/** Returns the number of events since the beginning. */
	int events() {
		return this.events;
	}

	/**
	 * Returns the observing clients, with the number of leaders that each has observed.
	 */
	Map<Integer, Integer> observations() {
		Map<Integer, Integer> seen = new TreeMap<>();
		this.observers.forEach((client, observer) -> seen.put(client, observer.seen));
		return seen;
	}

	static String key(String name, long lease) {
		return name + "/" + Long.toHexString(lease);
	}

	private void enter(int client, String name, long lease, String value, boolean lock) {
		String key = key(name, lease);
		Entry existing = this.entries.get(key);
		if (existing == null) {
			if (!this.leases.contains(lease)) {
				return;
			}
			put(key, value, lease);
		}
		else {
			put(key, lock ? existing.value() : value, lease);
		}
		long created = entry(key).orElseThrow().created();
		if (!olderThan(name, created).isEmpty()) {
			this.waiting.put(client, new Waiting(name, key, created, this.revision, lock));
		}
	}

	private void leave(int client) {
		this.observers.remove(client);
		Waiting left = this.waiting.remove(client);
		if (left != null) {
			Entry own = this.entries.get(left.key());
			if (own != null && (left.lock() || own.created() == left.created())) {
				delete(List.of(left.key()));
			}
		}
	}

	private void put(String key, String value, long lease) {
		this.revision++;
		this.events++;
		Entry before = this.entries.get(key);
		this.entries.put(key,
				new Entry((before != null) ? before.created() : this.revision, this.revision, lease, value));
		this.observers.values().forEach((observer) -> observer.onPut(key));
	}

	/** Deletes keys at one revision. */
	private void delete(List<String> keys) {
		List<String> deleted = keys.stream().filter(this.entries::containsKey).toList();
		if (deleted.isEmpty()) {
			return;
		}
		this.revision++;
		this.events += deleted.size();
		deleted.forEach(this.entries::remove);
		this.observers.values().forEach((observer) -> observer.onDeleted(deleted));
	}

	private Map<Integer, Waiting> endWaiting() {
		Map<Integer, Waiting> ended = new TreeMap<>();
		this.waiting.forEach((client, waiter) -> {
			if (olderThan(waiter.name(), waiter.created()).isEmpty()) {
				ended.put(client, waiter);
			}
		});
		ended.keySet().forEach(this.waiting::remove);
		return ended;
	}

	/** Returns the key of a candidate, if it still has the same create revision. */
	private Optional<String> currentKey(@Nullable LeaderKey leader) {
		if (leader == null) {
			return Optional.empty();
		}
		String key = leader.getKey().toStringUtf8();
		return entry(key).filter((own) -> own.created() == leader.getRev()).map((own) -> key);
	}

	private List<String> keysOf(long lease) {
		return this.entries.entrySet()
			.stream()
			.filter((entry) -> entry.getValue().lease() == lease)
			.map(Map.Entry::getKey)
			.toList();
	}

	private List<String> olderThan(String name, long created) {
		Stream<Map.Entry<String, Entry>> under = this.entries.entrySet()
			.stream()
			.filter((entry) -> entry.getKey().startsWith(name + "/") && entry.getValue().created() < created);
		return under.sorted(Comparator.comparingLong((entry) -> entry.getValue().created()))
			.map(Map.Entry::getKey)
			.toList();
	}

	/**
	 * A key.
	 *
	 * @param created its create revision
	 * @param modified its mod revision
	 * @param lease its lease
	 * @param value its value
	 */
	record Entry(long created, long modified, long lease, String value) {

	}

	/**
	 * A waiting call.
	 *
	 * @param name the name of the lock or election
	 * @param key its key
	 * @param created the create revision of the key
	 * @param entered the revision at which the call wrote the key
	 * @param lock whether it is for a lock, otherwise for an election
	 */
	record Waiting(String name, String key, long created, long entered, boolean lock) {

	}

	/** The leader that a client observes. */
	private final class Observer {

		private final String name;

		private @Nullable String leader;

		private int seen;

		Observer(String name) {
			this.name = name;
		}

		void look() {
			List<String> queue = queue(this.name);
			this.leader = queue.isEmpty() ? null : queue.get(0);
			if (this.leader != null) {
				this.seen++;
			}
		}

		void onPut(String key) {
			if (this.leader == null && key.startsWith(this.name + "/")) {
				this.leader = key;
			}
			if (key.equals(this.leader)) {
				this.seen++;
			}
		}

		void onDeleted(List<String> keys) {
			if (this.leader != null && keys.contains(this.leader)) {
				look();
			}
		}

	}

}
