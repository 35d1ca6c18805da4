package dev.kvserver.console.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Serves the files of the console from the class path. Each is read for its first
 * request, and then kept: requests need no login, so they must not cost much time or
 * memory. Thread-safe.
 */
final class ConsoleFiles implements KvHttpHandler {

	private static final String PAGE = "index.html";

	private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=utf-8", "js",
			"text/javascript; charset=utf-8", "css", "text/css; charset=utf-8", "svg", "image/svg+xml", "json",
			"application/json", "txt", "text/plain; charset=utf-8");

	/** No folder begins with a dot, so a name cannot leave the folder of the console. */
	private static final Pattern NAME = Pattern
		.compile("([\\w@-][\\w.-]{0,63}/){0,8}[\\w-]{1,64}(\\.[\\w-]{1,64}){1,3}");

	private static final String POLICY = "default-src 'none'; script-src 'self' 'sha256-%s'; style-src 'self'; "
			+ "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
			+ "require-trusted-types-for 'script'; trusted-types lit-html";

	private final boolean readOnly;

	private final Duration tokenTimeToLive;

	/** Only has the names of files that exist. */
	private final Map<String, KvHttpResponse> loaded = new ConcurrentHashMap<>();

	ConsoleFiles(boolean readOnly, Duration tokenTimeToLive) {
		this.readOnly = readOnly;
		this.tokenTimeToLive = tokenTimeToLive;
	}

	@Override
	public String path() {
		return KvConsole.PATH;
	}

	@Override
	public Set<String> methods() {
		return Set.of("GET", "HEAD");
	}

	@Override
	public CompletionStage<KvHttpResponse> handle(KvHttpRequest request) {
		String name = request.path().substring(KvConsole.PATH.length());
		return CompletableFuture.completedFuture(reply(name.isEmpty() ? PAGE : name, request.header("if-none-match")));
	}

	private KvHttpResponse reply(String name, String knownTags) {
		KvHttpResponse file = this.loaded.computeIfAbsent(name, this::load);
		if (file == null) {
			return KvHttpResponse.error(404, "404 page not found");
		}
		boolean known = knownTags.contains(requireNonNull(file.headers().get("ETag")));
		return known ? new KvHttpResponse(304, file.headers(), ByteString.EMPTY) : file;
	}

	private @Nullable KvHttpResponse load(String name) {
		String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
		ByteString file = (type != null && NAME.matcher(name).matches()) ? read(name) : null;
		if (type == null || file == null) {
			return null;
		}
		// Browsers remove carriage returns before they compute the hash.
		String imports = requireNonNull(read("importmap.json")).toStringUtf8().replace("\r", "");
		ByteString body = name.equals(PAGE) ? page(file.toStringUtf8(), imports) : file;
		String tag = '"' + sha256(body) + '"';
		Map<String, String> headers = Map.of("Content-Type", type, "ETag", tag, "Cache-Control", "no-cache",
				"Content-Security-Policy", POLICY.formatted(sha256(ByteString.copyFromUtf8(imports))),
				"Cross-Origin-Resource-Policy", "same-origin", "Referrer-Policy", "same-origin");
		return new KvHttpResponse(200, headers, body);
	}

	/** Browsers only accept an import map that is a part of the page. */
	private ByteString page(String template, String imports) {
		return ByteString
			.copyFromUtf8(template.replace("<!-- import map -->", "<script type=\"importmap\">" + imports + "</script>")
				.replace("data-read-only=\"false\"", "data-read-only=\"" + this.readOnly + '"')
				.replace("data-token-seconds=\"\"", "data-token-seconds=\"" + this.tokenTimeToLive.toSeconds() + '"'));
	}

	private static @Nullable ByteString read(String name) {
		try (InputStream file = ConsoleFiles.class.getResourceAsStream("/dev/kvserver/console/web/" + name)) {
			return (file != null) ? ByteString.readFrom(file) : null;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Cannot read the file " + name + " of the console", ex);
		}
	}

	private static String sha256(ByteString bytes) {
		return Base64.getEncoder().encodeToString(Hashing.sha256().hashBytes(bytes.toByteArray()).asBytes());
	}

}
