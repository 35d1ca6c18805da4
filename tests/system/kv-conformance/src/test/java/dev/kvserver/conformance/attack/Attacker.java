package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** A thread that repeats an attack. */
final class Attacker {

	private static final Logger LOGGER = LoggerFactory.getLogger(Attacker.class);

	private final Attack attack;

	private final Target target;

	private final Thread thread = new Thread(this::run, "attacker");

	private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

	Attacker(Attack attack, Target target) {
		this.attack = attack;
		this.target = target;
		this.thread.start();
	}

	private void run() {
		while (this.target.isOn()) {
			try {
				this.attack.on(this.target);
			}
			catch (IOException ex) {
				LOGGER.debug("Cut off", ex);
			}
			catch (InterruptedException | RuntimeException ex) {
				this.failure.set(ex);
				return;
			}
		}
	}

	void stop() throws Exception {
		this.target.off();
		this.thread.join(Duration.ofSeconds(60).toMillis());
		assertThat(this.thread.isAlive()).isFalse();
		Exception failed = this.failure.get();
		if (failed != null) {
			throw failed;
		}
	}

}
