package com.example.library;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

import static org.assertj.core.api.Assertions.assertThat;

/** A browser with cookies of its own, which follows redirects. */
public class Visitor {

	private final HttpClient client = HttpClient.newBuilder()
		.version(HttpClient.Version.HTTP_1_1)
		.cookieHandler(new CookieManager())
		.followRedirects(HttpClient.Redirect.NORMAL)
		.build();

	private final URI site;

	public Visitor(int port) {
		this.site = URI.create("http://localhost:" + port);
	}

	String logIn(String name) throws Exception {
		return post("/login", "username=" + name + "&password=secret");
	}

	public String get(String path) throws Exception {
		return send(HttpRequest.newBuilder(this.site.resolve(path)), 200);
	}

	String post(String path, String form) throws Exception {
		return post(path, form, 200);
	}

	String post(String path, String form, int status) throws Exception {
		return send(HttpRequest.newBuilder(this.site.resolve(path))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.header("X-CSRF-TOKEN", get("/csrf"))
			.POST(BodyPublishers.ofString(form)), status);
	}

	private String send(HttpRequest.Builder request, int status) throws Exception {
		HttpResponse<String> response = this.client.send(request.build(), BodyHandlers.ofString());
		assertThat(response.statusCode()).as("%s: %s", response.uri(), response.body()).isEqualTo(status);
		return response.body();
	}

}
