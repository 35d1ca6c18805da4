package dev.kvserver.server.internal.transport.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import javax.management.JMException;
import javax.management.ObjectName;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * The JVM's equivalents of Go's endpoints below {@code /debug/pprof/}: a thread dump, a
 * histogram of the heap, and a recording of Java Flight Recorder. They are expensive and
 * reveal much about the application. So they have to be enabled, and only one is created
 * at a time.
 */
public final class ProfileRoutes {

	private static final String PREFIX = "/debug/pprof/";

	private static final int SECONDS_DEFAULT = 30;

	private static final int MAX_SECONDS = 300;

	/** Only the newest part of a recording is kept, since the response is in memory. */
	private static final long MAX_RECORDING_BYTES = 64L << 20;

	/**
	 * Events that expose environment variables and the command lines of processes.
	 */
	private static final List<String> EVENTS_WITH_SECRETS = List.of("jdk.JVMInformation", "jdk.InitialSystemProperty",
			"jdk.InitialEnvironmentVariable", "jdk.SystemProcess", "jdk.StringFlag");

	private static final String INDEX = """
			<html><head><title>/debug/pprof/</title></head><body>
			<ul>
			<li><a href="goroutine">goroutine</a>: all threads</li>
			<li><a href="heap">heap</a>: a histogram of the heap</li>
			<li><a href="profile">profile</a>: a recording of Java Flight Recorder, ?seconds=30</li>
			<li><a href="cmdline">cmdline</a>: the command line of the process</li>
			</ul></body></html>
			""";

	private final Executor executor;

	private final AtomicBoolean busy = new AtomicBoolean();

	private ProfileRoutes(Executor executor) {
		this.executor = executor;
	}

	/**
	 * Creates the routes.
	 * @param executor creates the responses; may reject tasks with {@code
	 * RejectedExecutionException}
	 * @return the routes
	 */
	public static List<HttpRoute> of(Executor executor) {
		ProfileRoutes routes = new ProfileRoutes(executor);
		KvHttpResponse index = new KvHttpResponse(200, Map.of("Content-Type", "text/html; charset=utf-8"),
				ByteString.copyFromUtf8(INDEX));
		return List.of(HttpRoute.any(PREFIX, (request) -> completedFuture(index)),
				HttpRoute.any(PREFIX + "cmdline",
						(request) -> completedFuture(
								KvHttpResponse.text(200, String.join("\0", PublicCommandLine.ofThisProcess())))),
				HttpRoute.any(PREFIX + "goroutine", (request) -> routes.diagnose("threadPrint")),
				HttpRoute.any(PREFIX + "heap", routes::heap), HttpRoute.any(PREFIX + "profile", routes::profile));
	}

	/** Includes garbage, unless it is collected first. */
	private CompletionStage<KvHttpResponse> heap(ReceivedRequest request) {
		boolean collect = request.parameter("gc").equals("1");
		return collect ? diagnose("gcClassHistogram") : diagnose("gcClassHistogram", "-all");
	}

	private CompletionStage<KvHttpResponse> diagnose(String command, String... options) {
		return exclusively(() -> CompletableFuture.supplyAsync(() -> KvHttpResponse.text(200, run(command, options)),
				this.executor));
	}

	private static String run(String command, String[] options) {
		try {
			Object[] arguments = { options };
			String[] signature = { String[].class.getName() };
			return (String) ManagementFactory.getPlatformMBeanServer()
				.invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), command, arguments, signature);
		}
		catch (JMException ex) {
			throw new IllegalStateException("Unsupported diagnostic command " + command, ex);
		}
	}

	private CompletionStage<KvHttpResponse> profile(ReceivedRequest request) {
		int seconds = seconds(request.parameter("seconds"));
		if (seconds < 0) {
			return completedFuture(
					KvHttpResponse.error(400, "seconds: a number from 1 to " + MAX_SECONDS + " is expected"));
		}
		return exclusively(() -> recordFor(seconds));
	}

	private CompletableFuture<KvHttpResponse> recordFor(int seconds) {
		Executor afterwards = CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, this::executeInAnyCase);
		return CompletableFuture.supplyAsync(ProfileRoutes::startRecording, this.executor)
			.thenApplyAsync(ProfileRoutes::end, afterwards);
	}

	/** A recording has to be ended even if the executor is busy or was shut down. */
	private void executeInAnyCase(Runnable task) {
		try {
			this.executor.execute(task);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	private static int seconds(String text) {
		if (text.isEmpty()) {
			return SECONDS_DEFAULT;
		}
		boolean valid = text.matches("[1-9]\\d{0,2}") && Integer.parseInt(text) <= MAX_SECONDS;
		return valid ? Integer.parseInt(text) : -1;
	}

	/** Refuses further requests until the work is done. */
	private CompletionStage<KvHttpResponse> exclusively(Supplier<CompletableFuture<KvHttpResponse>> work) {
		if (!this.busy.compareAndSet(false, true)) {
			return completedFuture(KvHttpResponse.error(503, "another profile is being created"));
		}
		try {
			return work.get().whenComplete((reply, failure) -> this.busy.set(false));
		}
		catch (RejectedExecutionException ex) {
			this.busy.set(false);
			return completedFuture(KvHttpResponse.error(503, "too many requests"));
		}
	}

	private static Recording startRecording() {
		try {
			Recording recording = new Recording(Configuration.getConfiguration("profile"));
			recording.setMaxSize(MAX_RECORDING_BYTES);
			EVENTS_WITH_SECRETS.forEach(recording::disable);
			recording.start();
			return recording;
		}
		catch (IOException | ParseException ex) {
			throw new IllegalStateException("Invalid configuration of the JDK", ex);
		}
	}

	private static KvHttpResponse end(Recording recording) {
		try (recording) {
			recording.stop();
			Path file = Files.createTempFile("profile", ".jfr");
			try {
				recording.dump(file);
				try (InputStream content = Files.newInputStream(file)) {
					return new KvHttpResponse(200, Map.of("Content-Type", "application/octet-stream",
							"Content-Disposition", "attachment; filename=\"profile.jfr\""),
							ByteString.readFrom(content));
				}
			}
			finally {
				Files.delete(file);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
