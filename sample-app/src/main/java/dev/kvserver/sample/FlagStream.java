package dev.kvserver.sample;

import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * Sends the flags to browsers. All browsers share one copy of the flags.
 */
@RestController
class FlagStream {

	private final KvMirror flags;

	private final Sinks.Many<Boolean> changes = Sinks.many().replay().latestOrDefault(true);

	FlagStream(KvClient client) {
		this.flags = KvMirror.open(client, Flags.PREFIX, (events) -> send());
	}

	/** A browser that cannot keep up skips changes, and receives the latest flags. */
	@GetMapping(path = "/api/flags", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
	Flux<List<Flag>> stream() {
		return this.changes.asFlux()
			.onBackpressureLatest()
			.map((change) -> this.flags.getAll().stream().map(Flag::of).toList());
	}

	/** Also runs as a heartbeat, so that both sides detect a lost connection. */
	@Scheduled(fixedRate = 10, timeUnit = TimeUnit.SECONDS)
	synchronized void send() {
		this.changes.tryEmitNext(true);
	}

	/** Completes the streams, since a graceful shutdown waits for active requests. */
	@EventListener(ContextClosedEvent.class)
	synchronized void close() {
		this.changes.tryEmitComplete();
	}

}
