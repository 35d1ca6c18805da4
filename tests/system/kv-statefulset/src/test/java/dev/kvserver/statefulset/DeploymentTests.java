package dev.kvserver.statefulset;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A Deployment of applications that share a PostgreSQL rolls and scales, under a
 * {@link Visitor} and a {@link LeaderJob}. The logs of the pods are in
 * {@code target/deployment}.
 */
@Tag("deployment")
@Timeout(value = 1, unit = TimeUnit.HOURS) // each wait has its own limit
class DeploymentTests {

	private static final Logger logger = LoggerFactory.getLogger(DeploymentTests.class);

	private final Path directory = Path.of("target", "deployment").toAbsolutePath();

	private final Path job = this.directory.resolve("job.log");

	private final WebService service = new WebService();

	private final History history = new History();

	private final Visitor visitor = new Visitor(this.service, this.history);

	@Test
	void rolloutsAndScalingLoseNothing() throws IOException {
		Node.delete(this.directory);
		Files.createDirectories(this.directory);
		try (Postgres postgres = Postgres.create();
				Deployment deployment = new Deployment(
						Deployment.variables(postgres.url(postgres.createDatabase()), this.job), this.service,
						this.directory)) {
			deployment.scale(1);
			this.visitor.start();
			verify("The first pod", deployment);
			deployment.roll();
			verify("The rollout of one pod", deployment);
			deployment.scale(2);
			verify("Scaling to 2", deployment);
			deployment.roll();
			verify("The rollout of two pods", deployment);
			deployment.scale(5);
			verify("Scaling to 5", deployment);
			deployment.kill(leaderOfTheJob(deployment));
			verify("The kill of the job's leader", deployment);
			deployment.scale(1);
			verify("Scaling to 1", deployment);
			scaleThroughZero(deployment);
			verify("Scaling to 0 and to 2", deployment);
		}
		finally {
			this.visitor.stop();
		}
	}

	/** Only the balancer may refuse a request, and only until a pod is ready. */
	private void scaleThroughZero(Deployment deployment) throws IOException {
		deployment.scale(0);
		long visits = this.visitor.last().session();
		deployment.scale(2);
		Waiting.await("the return of the visitor").until(() -> this.visitor.last().session() > visits);
		assertThat(this.history.takeFailures()).allMatch((failure) -> failure.endsWith(WebService.NO_ENDPOINTS));
	}

	private Deployment.Instance leaderOfTheJob(Deployment deployment) throws IOException {
		List<String> runs = runs();
		String name = runs.get(runs.size() - 1);
		return deployment.instances().stream().filter((each) -> each.name.equals(name)).findFirst().orElseThrow();
	}

	private List<String> runs() throws IOException {
		return Files.exists(this.job) ? Files.readAllLines(this.job) : List.of();
	}

	/**
	 * No request has failed, so the numbers of the visitor must have risen by one each
	 * time.
	 */
	private void verify(String step, Deployment deployment) throws IOException {
		List<Deployment.Instance> instances = deployment.instances();
		long visits = this.visitor.last().session() + 2L * instances.size();
		int runs = runs().size();
		Waiting.await("visits of each pod, and a run of the job").until(() -> {
			assertThat(this.history.takeFailures()).as("the failed requests").isEmpty();
			assertThat(this.visitor.violations()).isEmpty();
			return this.visitor.last().session() > visits && runs().size() > runs;
		});
		assertThat(runs()).as("the runs of the job").doesNotContain(LeaderJob.OVERLAP);
		List<String> names = instances.stream().map((each) -> each.name).toList();
		Waiting.await("the list of instances")
			.untilAsserted(() -> assertThat(listedBy(instances.get(0))).hasSameElementsAs(names));
		logger.info("{} has passed: {} visits, and {} runs of the job on {} pods so far", step,
				this.visitor.last().session(), runs().size(), Set.copyOf(runs()).size());
	}

	private static List<String> listedBy(Deployment.Instance instance) throws IOException {
		URLConnection call = URI
			.create("http://%s:%d/v3/cluster/member/list".formatted(instance.address().getHostAddress(),
					Deployment.CLIENT_PORT))
			.toURL()
			.openConnection();
		call.setRequestProperty("Content-Type", "application/json");
		call.setDoOutput(true);
		call.getOutputStream().write("{}".getBytes(UTF_8));
		try (InputStream response = call.getInputStream()) {
			return Pattern.compile("app-\\p{XDigit}{8}")
				.matcher(new String(response.readAllBytes(), UTF_8))
				.results()
				.map(MatchResult::group)
				.toList();
		}
	}

}
