package dev.kvserver.spring.boot.internal.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** Takes part in the elections while the application context runs. Thread-safe. */
public final class LeadershipLifecycle extends PhasedLifecycle
		implements KvLeadership, ApplicationListener<ContextClosedEvent> {

	private static final int PHASE = DEFAULT_PHASE - 100;

	private final ApplicationContext context;

	private final Supplier<KvClient> client;

	private final Settings settings;

	private final KvLeaderOnlyBeanPostProcessor methods;

	/** Guarded by this. */
	private final Map<String, LeaderRole> roles = new TreeMap<>();

	/** The number of child contexts that use each role. Guarded by this. */
	private final Map<String, Integer> users = new HashMap<>();

	private volatile Consumer<LeaderRole> follower = (role) -> {
	};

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
	 */
	public LeadershipLifecycle(ApplicationContext context, Supplier<KvClient> client, Settings settings,
			KvLeaderOnlyBeanPostProcessor methods) {
		super(PHASE);
		this.context = context;
		this.client = client;
		this.settings = settings;
		this.methods = methods;
	}

	@Override
	public @Nullable KvOwnership leadership(String role) {
		return role(role).leadership();
	}

	@Override
	public String identity() {
		return this.settings.identity();
	}

	@Override
	public @Nullable String leader(String role) {
		KvElection election = election(role);
		return (election != null) ? election.leader() : null;
	}

	@Override
	public List<String> candidates(String role) {
		KvElection election = election(role);
		return (election != null) ? election.candidates() : List.of();
	}

	@Override
	public CompletableFuture<Void> stepDown(String role) {
		LeaderRole known;
		synchronized (this) {
			known = this.roles.get(role);
		}
		return (known != null) ? known.stepDown() : CompletableFuture.completedFuture(null);
	}

	@Override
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

	@Override
	public synchronized Set<String> roles() {
		return Set.copyOf(this.roles.keySet());
	}

	/**
	 * Sets the receiver of changes of a role's candidates, before the start. It must not
	 * block, and must not call this object.
	 */
	public void follow(Consumer<LeaderRole> receiver) {
		this.follower = receiver;
	}

	public Settings settings() {
		return this.settings;
	}

	/** Returns a role, and makes this instance a candidate for it. */
	public LeaderRole role(String name) {
		Checks.require(!name.isEmpty(), "role", "''", "not empty");
		LeaderRole role;
		synchronized (this) {
			LeaderRole known = this.roles.get(name);
			if (known != null) {
				return known;
			}
			role = new LeaderRole(name, this.settings, this.context, (changed) -> this.follower.accept(changed));
			this.roles.put(name, role);
		}
		if (isRunning()) {
			join(List.of(role));
		}
		return role;
	}

	/**
	 * Looks up the client without holding the lock, since the lookup can create beans.
	 */
	private void join(List<LeaderRole> candidacies) {
		KvClient current = this.client.get();
		synchronized (this) {
			if (isRunning()) {
				candidacies.forEach((role) -> role.join(current));
			}
		}
	}

	@Override
	public void start() {
		this.methods.roles().forEach(this::role);
		List<LeaderRole> all;
		synchronized (this) {
			setRunning(true);
			all = List.copyOf(this.roles.values());
		}
		if (!all.isEmpty()) {
			join(all);
		}
	}

	/** Blocks until other instances can lead, at most for the hand-over timeout. */
	@Override
	public void stop() {
		List<Runnable> left;
		synchronized (this) {
			setRunning(false);
			left = this.roles.values().stream().flatMap((role) -> Stream.ofNullable(role.leave())).toList();
		}
		left.forEach(Runnable::run);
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
	 * Ends the candidacy for roles that no child context uses any more. Blocks like
	 * {@link #stop}.
	 */
	void leave(Set<String> names) {
		List<Runnable> left;
		synchronized (this) {
			left = names.stream()
				.filter((name) -> this.users.merge(name, -1, Integer::sum) == 0)
				.flatMap((name) -> Stream.ofNullable(this.roles.remove(name)))
				.flatMap((role) -> Stream.ofNullable(role.leave()))
				.toList();
			this.users.values().removeIf((count) -> count <= 0);
		}
		left.forEach(Runnable::run);
	}

	/**
	 * Hands over the leadership on this event, since Spring publishes it before any
	 * lifecycle bean stops.
	 */
	@Override
	public void onApplicationEvent(ContextClosedEvent event) {
		if (event.getApplicationContext() == this.context) {
			stop();
		}
	}

}
