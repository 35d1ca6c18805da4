package com.example.recipes;

import java.time.Clock;
import java.time.Duration;

import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Reservations {

	private final Clock clock = Clock.systemUTC();

	private final KvValues<String> deadlines;

	private final Stock stock;

	Reservations(KvTemplate kv, Stock stock) {
		this.deadlines = kv.values("reservation-deadlines/", String.class);
		this.stock = stock;
	}

	void releaseAfter(String id, Duration delay) {
		long deadline = this.clock.millis() + delay.toMillis();
		this.deadlines.put(deadline + "/" + id, id);
	}

	@KvLeaderOnly
	@Scheduled(fixedDelayString = "1s")
	void releaseDue() {
		String now = Long.toString(this.clock.millis());
		this.deadlines.list()
			.takeWhile((entry) -> entry.key().compareTo(now) < 0 && !Thread.currentThread().isInterrupted())
			.forEach(this::release);
	}

	private void release(KvTypedEntry<String> entry) {
		try {
			this.stock.releaseUnlessPaid(entry.value());
			this.deadlines.delete(entry.key());
		}
		catch (RuntimeException ex) {
			LoggerFactory.getLogger(Reservations.class).warn("Cannot release {} yet", entry.value(), ex);
		}
	}

	interface Stock {

		void releaseUnlessPaid(String id);

	}

}
