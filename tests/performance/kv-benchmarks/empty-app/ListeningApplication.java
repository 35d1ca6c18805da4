package dev.kvserver.empty;

import java.util.concurrent.atomic.LongAdder;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Its leader listens to all keys that the program "load" writes. */
@EnableAutoConfiguration
public class ListeningApplication {

	public static void main(String[] args) {
		SpringApplication.run(ListeningApplication.class, args);
	}

	@Bean
	ChangeCounter changeCounter() {
		return new ChangeCounter();
	}

	static class ChangeCounter {

		private final LongAdder changes = new LongAdder();

		@KvLeaderOnly
		@KvListener(prefix = "load/")
		void changed(KvEvent event) {
			this.changes.increment();
		}

	}

}
