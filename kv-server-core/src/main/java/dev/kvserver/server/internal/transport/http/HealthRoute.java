package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;

/**
 * {@code GET /health} (etcd-contract section 4.3).
 */
public final class HealthRoute {

	private HealthRoute() {
	}

	/**
	 * Creates the route.
	 * @param check provides the state for each request
	 * @param metrics counts the responses
	 * @return the route
	 */
	public static HttpRoute of(HealthCheck check, HealthMetrics metrics) {
		return HttpRoute.get("/health", (request) -> respond(check, request).thenApply((reply) -> {
			metrics.health(reply.status() == 200);
			return reply;
		}));
	}

	private static CompletionStage<KvHttpResponse> respond(HealthCheck check, ReceivedRequest request) {
		List<String> excluded = request.parameterValues("exclude");
		for (AlarmType alarm : check.alarms()) {
			if (!excluded.contains(alarm.name())) {
				return CompletableFuture.completedFuture(unhealthy(reason(alarm)));
			}
		}
		boolean serializable = request.parameter("serializable").equals("true");
		if (!serializable && !check.hasLeader()) {
			// The endpoint requires no login, so omit the database's address and error
			// message.
			return CompletableFuture
				.completedFuture(unhealthy(check.databaseOutage().isEmpty() ? "RAFT NO LEADER" : "DATABASE ERROR"));
		}
		return check.readError(serializable)
			.thenApply((error) -> error.isEmpty() ? KvHttpResponse.text(200, body("true", ""))
					: unhealthy("RANGE ERROR:" + error));
	}

	private static String reason(AlarmType alarm) {
		return switch (alarm) {
			case NOSPACE -> "ALARM NOSPACE";
			case CORRUPT -> "ALARM CORRUPT";
			case NONE, UNRECOGNIZED -> "ALARM UNKNOWN";
		};
	}

	private static KvHttpResponse unhealthy(String reason) {
		return KvHttpResponse.error(503, body("false", reason));
	}

	private static String body(String health, String reason) {
		return "{\"health\":\"" + health + "\",\"reason\":" + Json.quote(reason) + '}';
	}

}
