package dev.kvserver.server.internal.transport.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.zip.GZIPOutputStream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.support.metrics.ScrapeMetrics;
import dev.kvserver.server.internal.support.metrics.TextFormat;

/**
 * {@code /metrics}, for all methods (etcd-contract section 4.4).
 */
public final class MetricsRoute {

	private final MetricRegistry registry;

	private final ScrapeMetrics scrapes;

	private final Executor executor;

	private MetricsRoute(MetricRegistry registry, ScrapeMetrics scrapes, Executor executor) {
		this.registry = registry;
		this.scrapes = scrapes;
		this.executor = executor;
	}

	/**
	 * Creates the route.
	 * @param registry the metrics
	 * @param scrapes counts the requests
	 * @param executor creates the responses; may reject tasks with {@code
	 * RejectedExecutionException}
	 * @return the route
	 */
	public static HttpRoute of(MetricRegistry registry, ScrapeMetrics scrapes, Executor executor) {
		return HttpRoute.any("/metrics", new MetricsRoute(registry, scrapes, executor)::respond);
	}

	private CompletionStage<KvHttpResponse> respond(ReceivedRequest request) {
		this.scrapes.inFlight().increment();
		try {
			return CompletableFuture.supplyAsync(() -> gather(request), this.executor).whenComplete(this::ended);
		}
		catch (RejectedExecutionException ex) {
			this.scrapes.inFlight().add(-1);
			this.scrapes.refused().increment();
			return CompletableFuture.completedFuture(KvHttpResponse.error(503, "too many requests"));
		}
	}

	private void ended(KvHttpResponse reply, Throwable failure) {
		this.scrapes.inFlight().add(-1);
		((failure == null) ? this.scrapes.answered() : this.scrapes.failed()).increment();
	}

	private KvHttpResponse gather(ReceivedRequest request) {
		ByteString text = ByteString.copyFromUtf8(TextFormat.write(this.registry.gather()));
		KvHttpResponse plain = new KvHttpResponse(200, Map.of("Content-Type", TextFormat.CONTENT_TYPE), text);
		if (!takesGzip(request.header("accept-encoding"))) {
			return plain;
		}
		return new KvHttpResponse(200, plain.headers(), zipped(text)).with("Content-Encoding", "gzip");
	}

	private static boolean takesGzip(String accepted) {
		for (String coding : accepted.toLowerCase(Locale.ROOT).split(",", -1)) {
			String[] parts = coding.trim().split("\\s*;\\s*", -1);
			if (parts[0].equals("gzip")) {
				return parts.length == 1 || !parts[1].matches("q=0(\\.0*)?");
			}
		}
		return false;
	}

	private static ByteString zipped(ByteString text) {
		ByteString.Output zipped = ByteString.newOutput();
		try (GZIPOutputStream zip = new GZIPOutputStream(zipped)) {
			text.writeTo(zip);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
		return zipped.toByteString();
	}

}
