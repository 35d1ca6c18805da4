package dev.kvserver.console.internal;

import java.net.URI;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kvserver.console.internal.ConsoleServer.Reply;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The files of the console, and the ways to them. */
class ConsoleFilesTests {

	private static final Pattern IMPORT = Pattern
		.compile("(?m)(?:^|;)(?:import|export)(?:[^;'\"()=\\n]*from)? ?['\"]([^'\"]+)['\"]");

	@AutoClose
	private static final ConsoleServer CONSOLE = open(false, KvServerExtensions.NONE);

	private static ConsoleServer open(boolean readOnly, KvServerExtensions added) {
		return ConsoleServer.open(ConsoleServer.options(), readOnly, added);
	}

	@ParameterizedTest
	@ValueSource(strings = { "/console/", "/console/index.html" })
	void pageHasTheImportMapThatItsPolicyAllows(String path) throws Exception {
		Reply page = CONSOLE.send("GET", path);
		String imports = page.body().replaceAll("(?s).*<script type=\"importmap\">(.*?)</script>.*", "$1");
		String hash = Base64.getEncoder()
			.encodeToString(MessageDigest.getInstance("SHA-256").digest(imports.getBytes(UTF_8)));
		assertThat(imports).contains("./lib/lit/index.js");
		assertThat(page.header("Content-Security-Policy").split("; ", -1)).containsExactly("default-src 'none'",
				"script-src 'self' 'sha256-" + hash + "'", "style-src 'self'", "img-src 'self'", "connect-src 'self'",
				"base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'", "require-trusted-types-for 'script'",
				"trusted-types lit-html");
	}

	@Test
	void pageKnowsWhetherItIsReadOnly() throws Exception {
		Reply writable = CONSOLE.send("GET", "/console/");
		assertThat(writable.body()).contains("data-read-only=\"false\"");
		try (ConsoleServer readOnly = open(true, KvServerExtensions.NONE)) {
			assertThat(readOnly.send("GET", "/console/", "If-None-Match", writable.header("ETag")).body())
				.contains("data-read-only=\"true\"");
		}
	}

	@ParameterizedTest
	@CsvSource({ "'', text/html", "importmap.json, application/json", "lib/@lezer/lr/index.js, text/javascript",
			"lib/diff/index.es6.js, text/javascript", "lib/uplot/uPlot.min.css, text/css",
			"lib/lit/LICENSE.txt, text/plain" })
	void fileHasATypeAndIsRevalidated(String name, String type) throws Exception {
		Reply file = CONSOLE.send("GET", "/console/" + name);
		assertThat(file.header("Content-Type")).startsWith(type);
		assertThat(file.header("X-Content-Type-Options")).isEqualTo("nosniff");
		assertThat(file.header("Cache-Control")).isEqualTo("no-cache");
		assertThat(file.header("Referrer-Policy")).isEqualTo("same-origin");
		assertThat(file.header("Cross-Origin-Resource-Policy")).isEqualTo("same-origin");
		assertThat(file.header("Access-Control-Allow-Origin")).isEmpty();
		assertThat(CONSOLE.send("HEAD", "/console/" + name).header("ETag")).isEqualTo(file.header("ETag"));
		assertThat(CONSOLE.send("POST", "/console/" + name).status()).isEqualTo(405);
		Reply unchanged = CONSOLE.send("GET", "/console/" + name, "If-None-Match", file.header("ETag"));
		assertThat(unchanged.status()).isEqualTo(304);
		assertThat(unchanged.header("Content-Length")).isEmpty();
	}

	@Test
	void librariesHaveTheirLicensesAndAllThatTheyImport() throws Exception {
		JsonObject imports = JsonParser.parseString(CONSOLE.send("GET", "/console/importmap.json").body())
			.getAsJsonObject()
			.getAsJsonObject("imports");
		Deque<URI> files = new ArrayDeque<>();
		for (String name : imports.keySet().stream().filter((each) -> !each.endsWith("/")).toList()) {
			files.addAll(List.of(resolve(imports, name), URI.create("/console/lib/" + name + "/LICENSE.txt")));
		}
		List.of("keyed", "live", "repeat", "style-map")
			.forEach((name) -> files.add(resolve(imports, "lit/directives/" + name + ".js")));
		Set<URI> seen = new HashSet<>(files);
		while (!files.isEmpty()) {
			URI file = files.pop();
			Reply reply = CONSOLE.send("GET", file.getPath());
			assertThat(reply.status()).as(file.getPath()).isEqualTo(200);
			IMPORT.matcher(reply.body())
				.results()
				.map((match) -> match.group(1))
				.map((name) -> name.startsWith(".") ? file.resolve(name) : resolve(imports, name))
				.filter(seen::add)
				.forEach(files::add);
		}
		assertThat(seen).contains(URI.create("/console/lib/lit-html/directive-helpers.js"));
	}

	private static URI resolve(JsonObject imports, String name) {
		String entry = imports.has(name) ? name : name.substring(0, name.indexOf('/') + 1);
		assertThat(imports.keySet()).as(name).contains(entry);
		return URI.create("/console/").resolve(imports.get(entry).getAsString() + name.substring(entry.length()));
	}

	@ParameterizedTest
	@CsvSource({ "missing.js, 404", "lib, 404", "lib/, 404", "%2e%2e/KvConsole.class, 400",
			"..%2Fweb%2Findex.html, 400", "lib%5C..%5Cindex.html, 400", "%252e%252e/web/index.html, 404",
			"%2Findex.html, 404", "index.html%00.js, 404", "index.html;a.js, 404", "index.html., 404",
			"lib%2F%2Flit/index.js, 404", "api%2Fkv%2Frange, 404" })
	void otherPathsAreNoFiles(String name, int status) throws Exception {
		Reply reply = CONSOLE.send("GET", "/console/" + name);
		assertThat(reply.status()).isEqualTo(status);
		assertThat(reply.header("Content-Type")).startsWith("text/plain");
		assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
	}

	@ParameterizedTest
	@CsvSource({ "/, 307, console/", "/console, 307, console/", "/consoles, 404, ''", "/other/, 404, ''" })
	void redirectsAreRelative(String path, int status, String location) throws Exception {
		Reply reply = CONSOLE.send("GET", path);
		assertThat(reply.status()).isEqualTo(status);
		assertThat(reply.header("Location")).isEqualTo(location);
	}

	@Test
	void consoleWorksWhileTheApplicationStartsAndLeavesTheRootToIt() throws Exception {
		try (ConsoleServer console = open(false, KvServerExtensions.builder().starting(true).build())) {
			assertThat(console.send("GET", "/console/").status()).isEqualTo(200);
			assertThat(console.call("kv/range", "{\"key\":\"YQ==\"}").status()).isEqualTo(200);
			assertThat(console.send("GET", "/").status()).isEqualTo(503);
			console.server().listen(handler("/"));
			assertThat(console.send("GET", "/").body()).isEqualTo("application");
			assertThat(console.send("GET", "/console").status()).isEqualTo(307);
			assertThat(console.send("GET", "/console/").body()).contains("importmap");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "/console", "/console/", "/console/api/kv/range", "/console/lib/" })
	void handlerOfTheApplicationCannotUseThePath(String path) {
		try (ConsoleServer console = open(false, KvServerExtensions.builder().starting(true).build())) {
			assertThatIllegalArgumentException().isThrownBy(() -> console.server().listen(handler(path)))
				.withMessageContainingAll("handler for " + path + " conflicts", "kv.console.enabled=false");
		}
	}

	private static KvServerExtensions handler(String path) {
		return KvServerExtensions.builder().httpHandlers(List.of(new Handler(path))).build();
	}

	private record Handler(String path) implements KvHttpHandler {

		@Override
		public CompletionStage<KvHttpResponse> handle(KvHttpRequest request) {
			return CompletableFuture.completedFuture(KvHttpResponse.text(200, "application"));
		}

	}

}
