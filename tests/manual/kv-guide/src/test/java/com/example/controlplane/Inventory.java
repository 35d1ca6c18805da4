package com.example.controlplane;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Component;

@Component
class Inventory {

	private static final String PREFIX = "inventory/";

	private final KvClient client;

	Inventory(KvClient client) {
		this.client = client;
	}

	@KvLeaderOnly
	@KvListener(prefix = "agents/")
	@Retryable(maxRetries = 10)
	void changed(KvEvent event) {
		this.client.put(PREFIX + event.keyText(), event.isDelete() ? "offline" : "online");
	}

	/** After a gap, any agent may have left unnoticed. */
	@EventListener(KvDeletionsMissedEvent.class)
	@Retryable(maxRetries = 10)
	void findMissingAgents() {
		this.client.getAll(PREFIX)
			.stream()
			.filter((entry) -> this.client.get(entry.keyText().substring(PREFIX.length())) == null)
			.forEach((entry) -> this.client.put(entry.keyText(), "offline"));
	}

}
