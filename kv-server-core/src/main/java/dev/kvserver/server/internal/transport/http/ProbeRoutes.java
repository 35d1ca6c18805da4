package dev.kvserver.server.internal.transport.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;

/**
 * {@code GET /livez} and {@code GET /readyz}, with a path for each of their checks
 * (etcd-contract section 4.3).
 */
public final class ProbeRoutes {

	private static final String SERIALIZABLE_READ = "serializable_read";

	private static final CompletionStage<String> PASSED = CompletableFuture.completedFuture("");

	/** etcd has no such check, so it is only listed when it fails. */
	private static final Outcome STARTING = new Outcome("", false).and("application", "the application is starting");

	private final HealthCheck health;

	private final HealthMetrics metrics;

	private ProbeRoutes(HealthCheck health, HealthMetrics metrics) {
		this.health = health;
		this.metrics = metrics;
	}

	/**
	 * Creates the routes.
	 * @param health provides the state for each request
	 * @param metrics counts the results of the checks
	 * @return the routes
	 */
	public static List<HttpRoute> of(HealthCheck health, HealthMetrics metrics) {
		ProbeRoutes probes = new ProbeRoutes(health, metrics);
		List<HttpRoute> live = probes.routes("/livez", Map.of(SERIALIZABLE_READ, () -> health.readError(true)),
				() -> false);
		Map<String, Check> ready = new LinkedHashMap<>();
		ready.put("data_corruption", () -> corruption(health));
		ready.put(SERIALIZABLE_READ, () -> health.readError(true));
		ready.put("linearizable_read", () -> health.readError(false));
		ready.put("non_learner", () -> learner(health));
		return Stream.concat(live.stream(), probes.routes("/readyz", ready, health::isStarting).stream()).toList();
	}

	private static CompletionStage<String> corruption(HealthCheck health) {
		return health.alarms().contains(AlarmType.CORRUPT)
				? CompletableFuture.completedFuture("alarm activated: CORRUPT") : PASSED;
	}

	private static CompletionStage<String> learner(HealthCheck health) {
		return health.isLearner() ? CompletableFuture.completedFuture("not supported for learner") : PASSED;
	}

	private List<HttpRoute> routes(String path, Map<String, Check> checks, BooleanSupplier starting) {
		Map<String, Check> counted = new LinkedHashMap<>();
		checks.forEach((name, check) -> counted.put(name, () -> runAndCount(path, name, check)));
		List<HttpRoute> routes = new ArrayList<>();
		routes.add(HttpRoute.get(path, (request) -> {
			if (starting.getAsBoolean() && !request.parameterValues("exclude").contains("application")) {
				return CompletableFuture.completedFuture(STARTING.respond(false, this.health));
			}
			Map<String, Check> included = new LinkedHashMap<>(counted);
			request.parameterValues("exclude").forEach(included::remove);
			return respond(included, request);
		}));
		counted.forEach((name, check) -> routes
			.add(HttpRoute.get(path + '/' + name, (request) -> respond(Map.of(name, check), request))));
		return routes;
	}

	private CompletionStage<String> runAndCount(String path, String name, Check check) {
		return check.error().thenApply((error) -> {
			this.metrics.check(path.substring(1), name, error.isEmpty());
			return error;
		});
	}

	private CompletionStage<KvHttpResponse> respond(Map<String, Check> checks, ReceivedRequest request) {
		boolean verbose = request.parameters().containsKey("verbose");
		CompletionStage<Outcome> outcome = CompletableFuture.completedFuture(new Outcome("", false));
		for (Map.Entry<String, Check> check : checks.entrySet()) {
			outcome = outcome.thenCompose((before) -> runAfter(before, check.getKey(), check.getValue()));
		}
		return outcome.thenApply((all) -> all.respond(verbose, this.health));
	}

	private static CompletionStage<Outcome> runAfter(Outcome before, String name, Check check) {
		return check.error().thenApply((error) -> before.and(name, error));
	}

	/** One check. */
	private interface Check {

		/** The text of the error, empty if the check has passed. */
		CompletionStage<String> error();

	}

	/** The results so far, one line per check. */
	private record Outcome(String lines, boolean failed) {

		Outcome and(String name, String error) {
			String line = error.isEmpty() ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + error + '\n';
			return new Outcome(this.lines + line, this.failed || !error.isEmpty());
		}

		KvHttpResponse respond(boolean verbose, HealthCheck health) {
			if (this.failed) {
				// The texts of etcd's checks do not say what to do, so a line is added.
				String reason = health.reason();
				return KvHttpResponse.error(503,
						this.lines.contains(reason) ? this.lines : and("server", reason).lines);
			}
			// Go's http.Error writes plain text with a newline, for any status.
			return KvHttpResponse.error(200, (verbose ? this.lines : "") + "ok");
		}

	}

}
