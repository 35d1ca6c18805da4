package dev.kvserver.spring.boot.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvElection;
import dev.kvserver.client.KvOwnership;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * The leadership of this instance of the application. The instance is a candidate for the
 * roles of {@link KvLeaderOnly}, and for each role that was passed to
 * {@link #leadership}. Thread-safe.
 * <p>
 * The instance becomes a candidate after most other beans have started. When the
 * application is closed, it hands over the leadership before any other bean stops, so
 * that the work of the leader can still use them.
 */
public final class KvLeadership implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {

	private static final int PHASE = DEFAULT_PHASE - 100;

	private final ApplicationContext context;

	private final Supplier<KvClient> client;

	private final Settings settings;

	private final KvLeaderOnlyBeanPostProcessor methods;

	private final Runnable onFirstRole;

	/** Guarded by this. */
	private final Map<String, LeaderRole> roles = new TreeMap<>();

	/** The number of child contexts by their roles. Guarded by this. */
	private final Map<String, Integer> users = new HashMap<>();

	private volatile boolean running;

	/**
	 * Settings of all elections.
	 *
	 * @param prefix prefix of the keys of all roles
	 * @param timeToLive time after which the leadership of a failed instance ends
	 * @param identity name of this instance that other instances see
	 * @param handOverTimeout maximum time to wait for work before the leadership is
	 * handed over
	 */
	public record Settings(String prefix, Duration timeToLive, String identity, Duration handOverTimeout) {

	}

	/**
	 * Creates the lifecycle.
	 * @param context the context that publishes the events
	 * @param client provides the client, only called if there is a role
	 * @param settings the settings of all elections
	 * @param methods provides the roles of annotated methods
	 * @param onFirstRole called once, when the first role is added
	 */
	public KvLeadership(ApplicationContext context, Supplier<KvClient> client, Settings settings,
			KvLeaderOnlyBeanPostProcessor methods, Runnable onFirstRole) {
		this.context = context;
		this.client = client;
		this.settings = settings;
		this.methods = methods;
		this.onFirstRole = onFirstRole;
	}

	/**
	 * Returns the leadership of a role, and makes this instance a candidate for it. Must
	 * be called before each piece of work that requires the leadership. Does not wait for
	 * the election.
	 * @param role the role, not empty
	 * @return the leadership, or {@code null} if this instance is not the leader, or may
	 * not be the leader anymore
	 */
	public @Nullable KvOwnership leadership(String role) {
		return role(role).leadership();
	}

	/**
	 * Returns the name of this instance that other instances see.
	 * @return the value of {@code kv.leader.identity}, or its default
	 */
	public String identity() {
		return this.settings.identity();
	}

	/**
	 * Returns the last known leader of a role.
	 * @param role the role, not empty
	 * @return the identity of the leader, see {@code kv.leader.identity}, or {@code null}
	 * if there is none, or if this instance is not a candidate
	 */
	public @Nullable String leader(String role) {
		KvElection election = election(role);
		return (election != null) ? election.leader() : null;
	}

	/**
	 * Returns the last known candidates for a role.
	 * @param role the role, not empty
	 * @return their identities, beginning with the leader; empty if this instance is not
	 * a candidate
	 */
	public List<String> candidates(String role) {
		KvElection election = election(role);
		return (election != null) ? election.candidates() : List.of();
	}

	/**
	 * Hands over the leadership of a role after the work that depends on it has ended.
	 * This instance then becomes the last candidate. Does nothing if it is not the
	 * leader.
	 * @param role the role, not empty
	 * @return completes when the next candidate can become the leader
	 */
	public CompletableFuture<Void> stepDown(String role) {
		KvElection election = election(role);
		return (election != null) ? election.stepDown() : CompletableFuture.completedFuture(null);
	}

	/**
	 * Hands over a leadership whose work has failed, as {@link #stepDown} does. This
	 * instance becomes a candidate again after a delay, which grows up to
	 * {@code kv.leader.time-to-live} while the work keeps failing. Does not block.
	 * @param role the role, not empty
	 * @param failed the leadership of that role; nothing happens if it has already ended
	 */
	public void stepDownAfterFailure(String role, KvOwnership failed) {
		KvElection election = election(role);
		if (election != null) {
			election.stepDownAfterFailure(failed);
		}
	}

	/** Returns the election of a role, without becoming a candidate. */
	private synchronized @Nullable KvElection election(String role) {
		LeaderRole known = this.roles.get(role);
		return (known != null) ? known.election() : null;
	}

	/**
	 * Returns the roles for which this instance is a candidate.
	 * @return the roles, a copy
	 */
	public synchronized Set<String> roles() {
		return Set.copyOf(this.roles.keySet());
	}

	LeaderRole role(String name) {
		if (name.isEmpty()) {
			throw new IllegalArgumentException("role: '' (expected: not empty)");
		}
		LeaderRole role;
		boolean first;
		synchronized (this) {
			LeaderRole known = this.roles.get(name);
			if (known != null) {
				return known;
			}
			first = this.roles.isEmpty();
			role = new LeaderRole(name, this.settings, this.context);
			this.roles.put(name, role);
		}
		if (first) {
			this.onFirstRole.run();
		}
		if (this.running) {
			join(List.of(role));
		}
		return role;
	}

	/** The client is requested without the lock, since this can create beans. */
	private void join(List<LeaderRole> candidacies) {
		KvClient current = this.client.get();
		synchronized (this) {
			if (this.running) {
				candidacies.forEach((role) -> role.join(current));
			}
		}
	}

	@Override
	public void start() {
		this.methods.roles().forEach(this::role);
		List<LeaderRole> all;
		synchronized (this) {
			this.running = true;
			all = List.copyOf(this.roles.values());
		}
		if (!all.isEmpty()) {
			join(all);
		}
	}

	/** Blocks until other instances can lead, at most for the hand-over timeout. */
	@Override
	public void stop() {
		List<KvElection> left;
		synchronized (this) {
			this.running = false;
			left = this.roles.values().stream().flatMap((role) -> Stream.ofNullable(role.leave())).toList();
		}
		left.forEach(KvElection::close);
	}

	/**
	 * Makes this instance a candidate for the roles of a child context, until
	 * {@link #leave} is called for them.
	 */
	void use(Set<String> names) {
		synchronized (this) {
			// This context's own roles are not counted, so they are never left.
			names.stream()
				.filter((name) -> this.users.containsKey(name) || !this.roles.containsKey(name))
				.forEach((name) -> this.users.merge(name, 1, Integer::sum));
		}
		names.forEach(this::role);
	}

	/**
	 * Ends the candidacy for roles that no child context uses any more. Blocks as
	 * {@link #stop}.
	 */
	void leave(Set<String> names) {
		List<KvElection> left;
		synchronized (this) {
			left = names.stream()
				.filter((name) -> this.users.merge(name, -1, Integer::sum) == 0)
				.flatMap((name) -> Stream.ofNullable(this.roles.remove(name)))
				.flatMap((role) -> Stream.ofNullable(role.leave()))
				.toList();
			this.users.values().removeIf((count) -> count <= 0);
		}
		left.forEach(KvElection::close);
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

	/** Published before any lifecycle stops. */
	@Override
	public void onApplicationEvent(ContextClosedEvent event) {
		if (event.getApplicationContext() == this.context) {
			stop();
		}
	}

}
