package dev.kvserver.statefulset;

import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;

import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.testing.Waiting;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A job that the leader runs almost without a break. It locks a file that all pods share,
 * so the kernel shows if two run at once. Each run adds a line to that file.
 */
class LeaderJob {

	/** The property with the path of the file. */
	static final String FILE = "job.file";

	static final String OVERLAP = "overlap";

	private final Environment environment;

	LeaderJob(Environment environment) {
		this.environment = environment;
	}

	@KvLeaderOnly("job")
	@Scheduled(fixedDelay = 20)
	void run() throws IOException {
		try (FileOutputStream file = new FileOutputStream(this.environment.getRequiredProperty(FILE), true)) {
			String line = (file.getChannel().tryLock() != null) ? this.environment.getRequiredProperty("HOSTNAME")
					: OVERLAP;
			file.write((line + "\n").getBytes(UTF_8));
			Waiting.pause(Duration.ofMillis(500));
		}
	}

}
