package com.example.recipes;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Component;

@Component
class TaskController {

	private static final String UNASSIGNED = "unassigned";

	private final KvValues<String> agents;

	/** The value of a task is the name of its agent. */
	private final KvValues<String> tasks;

	TaskController(KvTemplate kv) {
		this.agents = kv.values("agents/", String.class);
		this.tasks = kv.values("tasks/", String.class);
	}

	@KvLeaderOnly
	@KvListener(prefix = "agents/", types = KvEvent.Type.DELETE)
	@Retryable(maxRetries = 10) // needs @EnableResilientMethods
	void agentLeft(KvEvent event) {
		releaseTasksOf(event.keyText().substring("agents/".length()));
	}

	/** After a gap, any agent may have left unnoticed. */
	@EventListener(condition = "#a0.listener() == 'taskController.agentLeft'")
	@Retryable(maxRetries = 10)
	void deletionsMissed(KvDeletionsMissedEvent event) {
		this.tasks.list().map((task) -> task.entry().text()).distinct().forEach(this::releaseTasksOf);
	}

	private void releaseTasksOf(String agent) {
		// An event can arrive late or twice, so the agent may be back by now.
		if (!agent.equals(UNASSIGNED) && this.agents.get(agent) == null) {
			this.tasks.list()
				.filter((task) -> agent.equals(task.value()))
				.forEach((task) -> this.tasks.update(task.key(), (owner) -> agent.equals(owner) ? UNASSIGNED : owner));
		}
	}

}
