package com.example.costs;

import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** The round trips and commits of a browser's requests, with Spring Security. */
@Tag("transactions")
@ExtendWith(CountedApplication.Shared.class)
class SessionCostTests {

	private static final String KEYS = "sessions/costs/";

	private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)");

	private final CountedApplication app;

	@AutoClose
	private final HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

	SessionCostTests(CountedApplication app) {
		this.app = app;
	}

	@Test
	void readingRequestsStoreOneAccessInHalfAMinute() throws Exception {
		logIn();
		Cost cost = this.app.count(() -> {
			for (int request = 0; request < 30; request++) {
				this.app.moveWallClock(Duration.ofSeconds(5));
				assertThat(get("/visitor/name").body()).isEqualTo("user");
			}
		}).only(KEYS);
		assertThat(cost.commits()).as("%s", cost).isEqualTo(5);
		// Spring Session looks the session up again after the response has been sent.
		assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(2 * 30 + 5);
	}

	@Test
	void formLoginAndLogoutShareTheDeletionOfTheirTemporaryKeys() throws Exception {
		// Other tests may have left keys to delete.
		this.app.advance(Duration.ofSeconds(1));
		int visitors = 8;
		int commits = 0;
		for (int visitor = 0; visitor < visitors; visitor++) {
			commits += this.app.count(this::logIn).only(KEYS).commits();
			// This page stores a new CSRF token, which is an ordinary change.
			String form = get("/logout").body();
			commits += this.app.count(() -> {
				assertThat(post("/logout", form, "")).endsWith("/login?logout");
				this.app.advance(Duration.ofMillis(250));
			}).only(KEYS).commits();
		}
		assertThat(commits).isEqualTo(4 * visitors + 2);
	}

	private void logIn() throws Exception {
		assertThat(post("/login", get("/login").body(), "&username=user&password=pw")).doesNotContain("error");
	}

	private HttpResponse<String> get(String path) throws Exception {
		return send(HttpRequest.newBuilder(this.app.uri(path)));
	}

	/** Submits a form, and returns where the response redirects to. */
	private String post(String path, String form, String fields) throws Exception {
		Matcher token = TOKEN.matcher(form);
		assertThat(token.find()).as(form).isTrue();
		return send(HttpRequest.newBuilder(this.app.uri(path))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.POST(HttpRequest.BodyPublishers.ofString("_csrf=" + token.group(1) + fields))).headers()
			.firstValue("Location")
			.orElseThrow();
	}

	private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
		return this.browser.send(request.header("Accept", "text/html").build(), HttpResponse.BodyHandlers.ofString());
	}

}
