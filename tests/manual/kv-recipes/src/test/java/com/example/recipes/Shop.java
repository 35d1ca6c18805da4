package com.example.recipes;

import java.time.Duration;
import java.util.UUID;

import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

@Component
class Shop {

	record OrderPlaced(UUID order, String customer) {
	}

	private final JdbcClient jdbc;

	private final ApplicationEventPublisher events;

	private final IncompleteEventPublications incomplete;

	private final KvQueue<OrderPlaced> confirmations;

	Shop(JdbcClient jdbc, ApplicationEventPublisher events, IncompleteEventPublications incomplete, KvQueues queues,
			KvTemplate kv) {
		this.jdbc = jdbc;
		this.events = events;
		this.incomplete = incomplete;
		this.confirmations = queues.queue("confirmations", kv.codec(OrderPlaced.class));
	}

	@Transactional
	public void order(String customer) {
		UUID id = UUID.randomUUID();
		this.jdbc.sql("INSERT INTO orders (id, customer) VALUES (?, ?)").params(id.toString(), customer).update();
		this.events.publishEvent(new OrderPlaced(id, customer));
	}

	@ApplicationModuleListener(id = "confirmations", propagation = Propagation.NOT_SUPPORTED)
	public void committed(OrderPlaced event) {
		this.confirmations.add(event);
	}

	@KvLeaderOnly
	@Scheduled(fixedDelayString = "${shop.resubmit-interval:30s}")
	public void resubmit() {
		this.incomplete.resubmitIncompletePublicationsOlderThan(Duration.ofMinutes(1));
	}

}
