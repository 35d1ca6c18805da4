package dev.kvserver.flood;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** A browser, which keeps the cookie of its session. Not thread-safe. */
final class Visitor {

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private String cookie = "";

	void forgetCookie() {
		this.cookie = "";
	}

	HttpResponse<String> get(Instance instance, String path) {
		return send(HttpRequest.newBuilder(instance.uri(path)));
	}

	HttpResponse<String> post(Instance instance, String path, String form) {
		return send(HttpRequest.newBuilder(instance.uri(path))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.POST(BodyPublishers.ofString(form)));
	}

	private HttpResponse<String> send(HttpRequest.Builder request) {
		request.header("Accept", "text/html, */*;q=0.8").timeout(Duration.ofMinutes(2));
		if (!this.cookie.isEmpty()) {
			request.header("Cookie", this.cookie);
		}
		try {
			HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
			response.headers().firstValue("Set-Cookie").ifPresent((header) -> {
				this.cookie = header.substring(0, header.indexOf(';'));
			});
			return response;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("No response to " + request.build().uri().getPath(), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

}
