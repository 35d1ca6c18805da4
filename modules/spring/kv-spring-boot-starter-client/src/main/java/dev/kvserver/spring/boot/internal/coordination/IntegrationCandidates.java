package dev.kvserver.spring.boot.internal.coordination;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.leader.KvLeadershipRevokedEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Notifies Spring Integration's candidates of leadership, and publishes its events, which
 * start and stop the endpoints of a role. Each candidate runs on a thread of its own,
 * which is interrupted when the leadership ends. If a candidate fails, or an endpoint
 * does not start, another instance gets the leadership. A role for which the application
 * has an initiator is left to that, or it would have two leaders.
 */
public final class IntegrationCandidates implements SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(IntegrationCandidates.class);

	private static final long INTERRUPT_TIMEOUT_MILLIS = 1000;

	private final KvLeadership leadership;

	private final ConfigurableListableBeanFactory beans;

	private final ObjectProvider<SmartLifecycleRoleController> controllers;

	private final LeaderEventPublisher events;

	/** The candidates without an initiator, by their roles. */
	private volatile Map<String, List<Candidate>> adopted = Map.of();

	private final Map<Candidate, Thread> working = new ConcurrentHashMap<>();

	private final Map<String, Context> contexts = new ConcurrentHashMap<>();

	public IntegrationCandidates(KvLeadership leadership, ConfigurableListableBeanFactory beans,
			ObjectProvider<SmartLifecycleRoleController> controllers, LeaderEventPublisher events) {
		this.leadership = leadership;
		this.beans = beans;
		this.controllers = controllers;
		this.events = events;
	}

	/** Reading the leadership of a role makes this instance a candidate for it. */
	@Override
	public void afterSingletonsInstantiated() {
		Map<String, List<Candidate>> roles = this.beans.getBeanProvider(Candidate.class)
			.stream()
			.collect(Collectors.groupingBy(Candidate::getRole, TreeMap::new, Collectors.toList()));
		if (roles.isEmpty()) {
			return;
		}
		for (String role : Initiators.roles(this.beans)) {
			if (roles.remove(role) != null) {
				logger.info("The leader of the role '" + role + "' is elected by the application's own initiator");
			}
		}
		this.adopted = roles;
		roles.keySet().forEach(this.leadership::leadership);
	}

	/** Runs first, since an exception in another listener would skip this one. */
	@EventListener
	@Order(Ordered.HIGHEST_PRECEDENCE)
	void granted(KvLeadershipGrantedEvent event) {
		List<Candidate> granted = this.adopted.get(event.role());
		if (granted == null) {
			return;
		}
		Context context = contextOf(event.role());
		for (Candidate candidate : granted) {
			Thread thread = new Thread(() -> work(candidate, context, event), "kv-leader-" + event.role());
			this.working.put(candidate, thread);
			thread.start();
		}
		this.events.publishOnGranted(this, context, event.role());
		this.controllers.forEach((controller) -> checkStarted(controller, event.role()));
	}

	/**
	 * The controller only logs if an endpoint fails to start. It has not even tried yet
	 * if events are delivered asynchronously.
	 */
	private static void checkStarted(SmartLifecycleRoleController controller, String role) {
		if (controller.getEndpointsRunningStatus(role).containsValue(false)) {
			controller.startLifecyclesInRole(role);
		}
		Map<String, Boolean> running = controller.getEndpointsRunningStatus(role);
		if (running.containsValue(false)) {
			throw new IllegalStateException("Not all endpoints of the role '" + role + "' are running: " + running);
		}
	}

	private void work(Candidate candidate, Context context, KvLeadershipGrantedEvent event) {
		try {
			candidate.onGranted(context);
		}
		catch (Throwable ex) {
			if (ex instanceof InterruptedException && !context.isLeader()) {
				logger.debug("The work of '" + candidate.getId() + "' was interrupted", ex);
			}
			else {
				logger.error("The candidate '" + candidate.getId() + "' has failed, and steps down", ex);
			}
			this.leadership.stepDownAfterFailure(event.role(), event.leadership());
		}
	}

	/**
	 * Interrupts all candidates before waiting for them, since another instance may lead
	 * soon.
	 */
	@EventListener
	@Order(Ordered.HIGHEST_PRECEDENCE)
	void revoked(KvLeadershipRevokedEvent event) {
		List<Candidate> revoked = this.adopted.get(event.role());
		if (revoked == null) {
			return;
		}
		Context context = contextOf(event.role());
		revoked.stream()
			.flatMap((candidate) -> Stream.ofNullable(this.working.get(candidate)))
			.forEach(Thread::interrupt);
		try {
			this.events.publishOnRevoked(this, context, event.role());
		}
		catch (Throwable ex) {
			logger.error("A listener for the end of the leadership of '" + event.role() + "' has failed", ex);
		}
		revoked.forEach((candidate) -> end(candidate, context));
	}

	/** A role keeps its context, since candidates may use that as a key. */
	private Context contextOf(String role) {
		return this.contexts.computeIfAbsent(role, (absent) -> new RoleContext(this.leadership, role));
	}

	private void end(Candidate candidate, Context context) {
		Thread thread = this.working.remove(candidate);
		try {
			if (thread != null) {
				thread.join(INTERRUPT_TIMEOUT_MILLIS);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		try {
			candidate.onRevoked(context);
		}
		catch (Throwable ex) {
			logger.error("The candidate '" + candidate.getId() + "' has failed to handle the end of its leadership",
					ex);
		}
	}

	/**
	 * The context that is passed to candidates.
	 */
	private static final class RoleContext implements Context {

		/** The leadership of all roles. */
		private final KvLeadership leadership;

		private final String role;

		RoleContext(KvLeadership leadership, String role) {
			this.leadership = leadership;
			this.role = role;
		}

		@Override
		public boolean isLeader() {
			return this.leadership.leadership(this.role) != null;
		}

		@Override
		@SuppressWarnings("FutureReturnValueIgnored") // completion is published as an
														// event
		public void yield() {
			this.leadership.stepDown(this.role);
		}

		@Override
		public String getRole() {
			return this.role;
		}

		@Override
		public String toString() {
			return "RoleContext[role=" + this.role + "]";
		}

	}

}
