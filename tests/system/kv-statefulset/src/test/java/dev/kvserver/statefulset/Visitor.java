package dev.kvserver.statefulset;

import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.testing.Waiting;

/**
 * A visitor who logs in once, and then sends one request after the other to the endpoints
 * of the Service in turn. Each increments a number in the session, and a counter. None is
 * repeated: the HTTP client does not do that for a POST. Thread-safe.
 */
final class Visitor {

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final WebService service;

	private final History history;

	private final List<String> violations = new CopyOnWriteArrayList<>();

	/** Guarded by this, like the other fields. */
	private String cookie = "";

	private int requests;

	/** Read without the lock, which a request can hold for long. */
	private volatile Counts last = new Counts(0, 0);

	private volatile boolean stopped;

	Visitor(WebService service, History history) {
		this.service = service;
		this.history = history;
	}

	/** Sends requests until {@link #stop()}, or until the JVM ends. */
	void start() {
		new Thread(() -> {
			while (!this.stopped) {
				visit();
				Waiting.pause(Duration.ofMillis(200));
			}
		}, "visitor").start();
	}

	void stop() {
		this.stopped = true;
	}

	private synchronized void visit() {
		try {
			HttpResponse<String> response = this.service.route((pod) -> {
				this.requests++;
				return send(pod);
			});
			if (response.statusCode() == HttpURLConnection.HTTP_UNAUTHORIZED) {
				this.violations.add("The visitor is logged out at " + response.uri());
			}
			if (response.statusCode() != HttpURLConnection.HTTP_OK) {
				throw new IllegalStateException(response.toString());
			}
			response.headers().firstValue("Set-Cookie").ifPresent((value) -> this.cookie = value.split(";", 2)[0]);
			String[] words = response.body().split(" ", 2);
			Counts counts = new Counts(Long.parseLong(words[0]), Long.parseLong(words[1]));
			if (!counts.follows(this.last, this.requests)) {
				this.violations.add("Request %d has returned %s after %s".formatted(this.requests, counts, this.last));
			}
			this.last = counts;
		}
		catch (RuntimeException ex) {
			this.history.fail("The visitor at " + Instant.now() + ": " + ex);
		}
	}

	/** Sends a request with the session to a pod, without checking the response. */
	synchronized HttpResponse<String> send(InetAddress pod) {
		URI uri = URI.create("http://%s:%d/%s".formatted(pod.getHostAddress(), WebApplication.PORT,
				this.cookie.isEmpty() ? "login" : "visit"));
		HttpRequest request = HttpRequest.newBuilder(uri)
			.header("Cookie", this.cookie)
			.timeout(Duration.ofMinutes(2))
			.POST(HttpRequest.BodyPublishers.noBody())
			.build();
		return this.http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
	}

	/** Returns the last response. */
	Counts last() {
		return this.last;
	}

	/** Accepts the loss of the visits after a response. Called without a majority. */
	synchronized void loseAfter(Counts kept) {
		this.last = kept;
	}

	/** Returns the responses that show a lost or a repeated write. */
	List<String> violations() {
		return List.copyOf(this.violations);
	}

	/**
	 * A response.
	 *
	 * @param session the visits that the session has counted
	 * @param counter those of the counter
	 */
	record Counts(long session, long counter) {

		/** Only a failed request leaves a choice, since it may have been counted. */
		boolean follows(Counts before, int requests) {
			return this.session > before.session && this.counter > before.counter
					&& Math.max(this.session, this.counter) <= requests;
		}

	}

}
