package dev.kvserver.statefulset;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.env.Environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

/**
 * The application in each pod. It uses the beans of the starter for the requests on its
 * port: a line per connection, since a web server would double the time of a start.
 */
@ImportAutoConfiguration({ KvPropertiesAutoConfiguration.class, KvServerAutoConfiguration.class,
		KvClientPortAutoConfiguration.class, KvClientAutoConfiguration.class, KvConfigAutoConfiguration.class })
final class PodApplication {

	static final int PORT = 8081;

	/** The last line of the response to a request that has succeeded. */
	static final String DONE = "done";

	private static final Logger logger = LoggerFactory.getLogger(PodApplication.class);

	private static final String WRITES = "writes/";

	private static final String LAST = "last";

	private final KvClient client;

	private final KvServer server;

	private final Environment environment;

	private final ObjectProvider<Requests> further;

	PodApplication(KvClient client, KvServer server, Environment environment, ObjectProvider<Requests> further) {
		this.client = client;
		this.server = server;
		this.environment = environment;
		this.further = further;
	}

	public static void main(String[] arguments) throws IOException {
		run(PodApplication.class, WebApplicationType.NONE);
	}

	static void run(Class<?> source, WebApplicationType type) throws IOException {
		PodApplication application = new SpringApplicationBuilder(source).web(type).run().getBean(PodApplication.class);
		ExecutorService threads = Executors.newCachedThreadPool();
		try (ServerSocket port = new ServerSocket(PORT)) {
			while (true) {
				Socket connection = port.accept();
				threads.execute(() -> application.serve(connection));
			}
		}
	}

	private void serve(Socket connection) {
		try (connection) {
			String request = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8)).readLine();
			connection.getOutputStream().write(respond(request).getBytes(UTF_8));
		}
		catch (IOException ex) {
			logger.debug("The caller has given up", ex);
		}
	}

	private String respond(String request) {
		try {
			String[] words = request.split(" ", 2);
			return String.join("\n", execute(words[0], words[words.length - 1])) + "\n" + DONE;
		}
		catch (IOException | InterruptedException | RuntimeException ex) {
			logger.info("The request '{}' has failed: {}", request, ex.toString());
			return ex.toString();
		}
	}

	private List<String> execute(String name, String argument) throws IOException, InterruptedException {
		return switch (name) {
			case "write" -> List.of(argument + " " + write(argument));
			case "read" -> {
				KvEntry last = this.client.get(LAST);
				yield List.of((last != null) ? last.value().toStringUtf8() + " " + last.modRevision() : "0 0");
			}
			case "list" -> this.client.getAll(WRITES)
				.stream()
				.map((each) -> each.value().toStringUtf8() + " " + each.modRevision() + " " + each.version())
				.toList();
			case "fill" -> fill(argument);
			case "configure" -> List.of(Long.toString(this.client.put("config/application/greeting", argument)));
			case "greeting" -> List.of(this.environment.getProperty("greeting", "none"));
			case "status" -> PodStatus.describe(this.server.cluster());
			case "revision" -> List.of(Long.toString(this.server.status().revision()));
			case "archived" -> List.of(Long.toString(requireNonNull(this.server.backupStatus()).archivedRevision()));
			case "votes" -> List.of(Boolean.toString(votes(this.server.status())));
			case "lead" -> List.of(Long.toString(this.server.admin().moveLeader(argument)));
			case "save" -> List.of(Long.toString(this.server.saveSnapshot(Path.of(argument)).revision()));
			default -> this.further.getObject().execute(name, argument);
		};
	}

	private static boolean votes(KvServerStatus status) {
		return status.members().stream().anyMatch((each) -> each.getID() == status.memberId() && !each.getIsLearner());
	}

	/** Each write has a key of its own, so the data shows all that have taken effect. */
	private long write(String number) {
		KvValues<String> values = KvValues.of(this.client, "", KvCodec.text());
		return KvTxn.begin(this.client)
			.then()
			.put(values, WRITES + number, number)
			.put(values, LAST, number)
			.commit()
			.revision();
	}

	/** Writes a megabyte that cannot be compressed. */
	private List<String> fill(String number) {
		List<CompletableFuture<Long>> puts = IntStream.range(0, 16).mapToObj((part) -> {
			byte[] value = new byte[64 << 10];
			ThreadLocalRandom.current().nextBytes(value);
			return this.client.putAsync("ballast/" + number + "/" + part, ByteString.copyFrom(value));
		}).toList();
		return puts.stream().map((put) -> put.join().toString()).toList();
	}

	/** A bean that executes further requests. */
	interface Requests {

		List<String> execute(String name, String argument) throws InterruptedException;

	}

}
