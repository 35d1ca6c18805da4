package dev.kvserver.sample;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Joins and leaves an election at a visitor's request. For a task that only one instance
 * may run, annotate its method with {@code @KvLeaderOnly} instead.
 */
@RestController
@RequestMapping("/api/election")
class ElectionController {

	private static final String NAME = "scheduler";

	private static final Logger logger = LoggerFactory.getLogger(ElectionController.class);

	private final KvClient client;

	private final String identity;

	private volatile @Nullable KvElection candidate;

	ElectionController(KvClient client, KvLeadership leadership) {
		this.client = client;
		this.identity = leadership.identity();
	}

	@GetMapping
	Contest show() {
		return new Contest(this.identity, this.candidate != null, KvElection.queue(this.client, "leaders/", NAME));
	}

	@PutMapping
	synchronized void join() {
		if (this.candidate == null) {
			this.candidate = KvElection.join(this.client, NAME, this.identity,
					(leadership) -> logger.info("This instance leads {}", leadership.name()));
		}
	}

	@DeleteMapping
	synchronized void leave() {
		if (this.candidate != null) {
			this.candidate.close();
			this.candidate = null;
		}
	}

}
