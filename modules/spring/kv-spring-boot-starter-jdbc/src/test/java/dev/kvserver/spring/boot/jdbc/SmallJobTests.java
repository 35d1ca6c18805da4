package dev.kvserver.spring.boot.jdbc;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Postgres;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A web instance, and the same application as a job in a JVM with another heap. */
@Tag("database")
class SmallJobTests {

	private static final String SMALL = "-Xmx128m";

	private static final String DONE = "The job is done";

	@AutoClose
	private static final Postgres postgres = Postgres.create("fsync=off");

	private final List<String> settings = List.of("--" + Shop.SECRET,
			"--spring.datasource.url=" + postgres.url(postgres.createDatabase()),
			"--spring.datasource.username=" + Postgres.USER, "--spring.datasource.password=" + Postgres.PASSWORD);

	@AutoClose
	private final ConfigurableApplicationContext web = startWeb();

	private final List<ChildProcess> jobs = new ArrayList<>();

	@AfterEach
	void stopJobs() {
		this.jobs.forEach(ChildProcess::close);
	}

	@Test
	void smallJobIsRefusedAndEachRemedyWorks(@TempDir Path logs) throws Exception {
		String refusal = runJob(logs, SMALL);
		assertThat(refusal).contains("APPLICATION FAILED TO START", "too small", "quota of 44 MB").doesNotContain(DONE);

		assertThat(runJob(logs, SMALL, "--kv.server.mode=external",
				"--kv.client.endpoints=127.0.0.1:" + this.web.getBean(KvServer.class).port()))
			.contains(DONE);
		assertThat(this.web.getBean(KvClient.class).get("report")).isNotNull();
		assertThat(get("/actuator/health/kv").body()).contains("\"instances\":1");

		assertThat(runJob(logs, refusal.replaceFirst("(?s).*start it with (-Xmx\\d+m).*", "$1"))).contains(DONE);
		assertThat(
				runJob(logs, SMALL, refusal.replaceFirst("(?s).*to at most (\\d+MB).*", "--kv.server.store.quota=$1")))
			.contains(DONE);
		await("a lower quota").until(() -> this.web.getBean(KvServer.class).status().space().quota() < 24 << 20);
	}

	@Test
	void applicationStartsAgainAfterALargeJobHasRunAlone(@TempDir Path logs) throws Exception {
		SessionRepository<?> sessions = this.web.getBean(SessionRepository.class);
		List<String> guests = Stream.generate(() -> addGuest(sessions)).limit(600).toList();
		this.web.close();

		assertThat(runJob(logs, "-Xmx1g")).contains(DONE);

		try (ConfigurableApplicationContext again = startWeb()) {
			SessionRepository<?> loaded = again.getBean(SessionRepository.class);
			assertThat(guests).allMatch((id) -> loaded.findById(id) != null);
		}
	}

	/** Starts an instance with the memory of a server in a heap of 256 MB. */
	private ConfigurableApplicationContext startWeb() {
		return SpringApplication.run(Shop.class, Stream
			.concat(this.settings.stream(),
					Stream.of("--spring.main.web-application-type=servlet", "--kv.server.memory=128MB",
							"--spring.security.user.password=pw", "--management.endpoint.health.show-details=always"))
			.toArray(String[]::new));
	}

	static <S extends Session> String addGuest(SessionRepository<S> sessions) {
		byte[] cart = new byte[20_000];
		ThreadLocalRandom.current().nextBytes(cart);
		S session = sessions.createSession();
		session.setAttribute("cart", cart);
		sessions.save(session);
		return session.getId();
	}

	/** Returns the output of a job once it has failed, or is done and keeps running. */
	private String runJob(Path logs, String heap, String... arguments) throws IOException {
		Path log = logs.resolve(this.jobs.size() + ".log");
		ChildProcess job = ChildProcess.java(Job.class, heap, "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1")
			.arguments("--kv.server.name=job")
			.arguments(this.settings)
			.arguments(arguments)
			.logTo(log)
			.start();
		this.jobs.add(job);
		return job.awaitOutput(DONE);
	}

	/** Sends a request with a new login. */
	private HttpResponse<String> get(String path) throws Exception {
		URI uri = URI.create("http://127.0.0.1:" + this.web.getEnvironment().getProperty("local.server.port") + path);
		return HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(uri).header("Authorization", "Basic dXNlcjpwdw==").build(),
					HttpResponse.BodyHandlers.ofString());
	}

	/** Writes a key, and runs until its input ends with the JVM of the test. */
	static final class Job {

		private Job() {
		}

		public static void main(String[] args) throws IOException {
			try (ConfigurableApplicationContext job = SpringApplication.run(Shop.class, args)) {
				job.getBean(KvClient.class).put("report", "written");
				LoggerFactory.getLogger(Job.class).warn(DONE);
				System.in.transferTo(OutputStream.nullOutputStream());
			}
		}

	}

}
