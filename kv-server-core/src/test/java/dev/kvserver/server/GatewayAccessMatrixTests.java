package dev.kvserver.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.server.AccessCell.AccessCaller;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The authorization matrix over the JSON gateway, with tokens in the header
 * {@code Authorization}.
 */
class GatewayAccessMatrixTests {

	private static final long DEADLINE_SECONDS = 60;

	private final AuthServer auth = AuthServer.open();

	private final List<AccessCell> cells = new AccessCells(this.auth.server().store()).all();

	private final Map<AccessCaller, String> tokens = new HashMap<>();

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@BeforeEach
	void addCallers() {
		AccessCaller.addAll(this.auth);
		AccessCaller.all().forEach((caller) -> this.tokens.put(caller, caller.token(this.auth)));
	}

	@AfterEach
	void close() {
		this.auth.close();
	}

	@Test
	void everyRouteIsInTheMatrix() {
		Set<String> asked = new TreeSet<>();
		Set<String> without = new TreeSet<>();
		for (AccessCell cell : this.cells) {
			List<String> routes = routes(cell.method());
			asked.addAll(routes);
			if (routes.isEmpty()) {
				without.add(cell.method().getFullMethodName());
			}
		}
		assertThat(asked).hasSize(51);
		assertThat(without).containsExactly("etcdserverpb.KV/RangeStream", "grpc.health.v1.Health/Check",
				"grpc.health.v1.Health/Watch");
	}

	@Test
	@Tag("integration")
	void callsAreAllowedExactlyWithTheirPermissions() throws Exception {
		List<String> wrong = new ArrayList<>();
		int asked = 0;
		for (AccessCell cell : this.cells) {
			for (String route : routes(cell.method())) {
				for (AccessCaller caller : AccessCaller.all()) {
					String refusal = call(route, cell, caller);
					if (refusal.isEmpty() != cell.isAllowedFor(caller)) {
						wrong.add(route + " " + cell + " by " + caller + ": "
								+ (refusal.isEmpty() ? "allowed" : refusal));
					}
					asked++;
				}
			}
		}
		assertThat(wrong).isEmpty();
		assertThat(asked).isGreaterThan(1_000);
	}

	private static List<String> routes(MethodDescriptor<?, ?> method) {
		ProtoMethodDescriptorSupplier schema = (ProtoMethodDescriptorSupplier) requireNonNull(
				method.getSchemaDescriptor());
		HttpRule rule = schema.getMethodDescriptor().getOptions().getExtension(AnnotationsProto.http);
		List<String> routes = new ArrayList<>();
		routes.add(rule.getPost());
		rule.getAdditionalBindingsList().forEach((other) -> routes.add(other.getPost()));
		routes.removeIf(String::isEmpty);
		return routes;
	}

	/** Returns the error for missing permissions; empty if the call is allowed. */
	private String call(String route, AccessCell cell, AccessCaller caller) throws Exception {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.auth.server().port() + route))
			.POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(cell.request().get())));
		String token = requireNonNull(this.tokens.get(caller));
		if (!token.isEmpty()) {
			request.header("Authorization", token);
		}
		boolean observes = route.endsWith("/observe");
		CompletableFuture<HttpResponse<InputStream>> sent = this.client.sendAsync(request.build(),
				HttpResponse.BodyHandlers.ofInputStream());
		CompletableFuture<String> answer = sent.thenApply(GatewayAccessMatrixTests::firstLine);
		try {
			String line = answer.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
			if (observes && line.isEmpty()) {
				return "no response";
			}
			return AccessCells.REFUSALS.stream().filter(line::contains).findFirst().orElse("");
		}

		finally {
			if (!sent.cancel(true)) {
				sent.join().body().close();
			}
		}
	}

	private static String firstLine(HttpResponse<InputStream> response) {
		try {
			String line = Objects.toString(
					new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8)).readLine(), "");
			assertThat(line).as(response.uri().getPath()).doesNotContain("\"Not Found\"");
			return line;
		}
		catch (IOException ex) {
			return "";
		}
	}

}
