package com.example.recipes;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

@RestController
class Scoreboard {

	private final Map<String, String> scores = new ConcurrentHashMap<>();

	private final Sinks.Many<Boolean> changes = Sinks.many().replay().latestOrDefault(true);

	private final ApplicationContext context;

	Scoreboard(ApplicationContext context) {
		this.context = context;
	}

	@KvListener(prefix = "scores/", initialValues = true)
	void changed(String score, KvEvent event) {
		if (event.isDelete()) {
			this.scores.remove(event.keyText());
		}
		else {
			this.scores.put(event.keyText(), score);
		}
		send();
	}

	@GetMapping(path = "/scores", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
	Flux<Map<String, String>> stream() {
		return this.changes.asFlux().onBackpressureLatest().map((change) -> new TreeMap<>(this.scores));
	}

	@Scheduled(fixedDelayString = "${scores.heartbeat:15s}")
	synchronized void send() {
		this.changes.tryEmitNext(true);
	}

	@EventListener
	synchronized void endStreams(ContextClosedEvent event) {
		if (event.getApplicationContext().equals(this.context)) { // not a child context
			this.changes.tryEmitComplete();
		}
	}

	int browsers() {
		return this.changes.currentSubscriberCount();
	}

}
