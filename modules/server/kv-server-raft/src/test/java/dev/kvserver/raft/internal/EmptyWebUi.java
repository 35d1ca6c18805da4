package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.extension.KvWebUi;
import dev.kvserver.server.options.KvServerOptions;

/** A read-only web UI without files. */
final class EmptyWebUi implements KvHttpHandler {

	private static final KvWebUi UI = new KvWebUi(new EmptyWebUi(), Set.of("etcdserverpb.KV/*", "inspectpb.Inspect/*"),
			List.of(KvInterceptors.readOnly()));

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/** Opens a member that serves this UI. */
	static KvServer open(int member, KvServerOptions.Builder options) {
		KvServer server = KvServer.open(options.build());
		ServerInternals.of(server).setHttpModules(new HttpModules(UI, List.of()));
		return server;
	}

	/** Sends a request with the user in the metadata "known-user". */
	static HttpResponse<String> post(KvServer server, String user, String path, String body)
			throws IOException, InterruptedException {
		InetSocketAddress address = server.addresses().get(0);
		HttpRequest request = HttpRequest
			.newBuilder(URI.create("http://" + address.getHostString() + ":" + address.getPort() + path))
			.header("Grpc-Metadata-known-user", user)
			.POST(BodyPublishers.ofString(body))
			.build();
		return HTTP.send(request, BodyHandlers.ofString());
	}

	@Override
	public String path() {
		return "/ui/";
	}

	@Override
	public CompletionStage<KvHttpResponse> handle(KvHttpRequest query) {
		return CompletableFuture.completedFuture(KvHttpResponse.error(404, "none"));
	}

}
