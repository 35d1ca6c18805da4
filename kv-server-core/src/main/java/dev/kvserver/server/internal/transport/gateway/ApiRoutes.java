package dev.kvserver.server.internal.transport.gateway;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

import com.google.common.primitives.Longs;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.KvHttpApi;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.loop.CallbackThreads;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.Exchange;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;
import dev.kvserver.server.internal.transport.http.PendingReply;
import io.grpc.ServerServiceDefinition;

import static java.util.Objects.requireNonNull;

/**
 * Passes requests to a {@link KvHttpApi}. The API runs on a separate thread pool, since
 * it waits for interceptors, which need the extension threads.
 */
public final class ApiRoutes implements HttpTree, AutoCloseable {

	/**
	 * The limit for concurrent requests, each of which occupies a thread. Further
	 * requests wait in the budget's queue, where a burst does not delay later requests.
	 */
	private static final int MAX_REQUESTS = 512;

	/** The extra threads send bodies, which frees the memory that requests wait for. */
	private static final int MAX_THREADS = MAX_REQUESTS + 16;

	private static final int REQUEST_BYTES = 16 << 10;

	/** A request is in memory as raw bytes, decoded, as a message, and in the reply. */
	private static final long COPIES = 4;

	private final KvHttpApi api;

	private final HttpRoute route;

	private final Set<String> ownHosts;

	private final Map<String, GatewayMethod<?, ?>> methods = new HashMap<>();

	private final CallbackThreads threads = new CallbackThreads("kv-http-api", MAX_THREADS);

	private final MemoryBudget responses;

	/**
	 * Counts the requests in progress, even if their clients have disconnected. Sharing
	 * the budget for responses could cause a deadlock.
	 */
	private final MemoryBudget requests;

	/**
	 * Creates the routes.
	 * @param api handles the requests
	 * @param services the services that it can call, with their interceptors
	 * @param maxBodyBytes the maximum size of a body
	 * @param jobs runs the tasks of streams, which may block
	 * @param ownHosts the names under which the server offers itself, in lower case
	 * @param requestBytes the memory for the requests that are being handled
	 */
	public ApiRoutes(KvHttpApi api, List<ServerServiceDefinition> services, int maxBodyBytes, GatewayJobs jobs,
			Set<String> ownHosts, long requestBytes) {
		this.ownHosts = ownHosts;
		this.api = api;
		// An API that waits for an event responds with a stream at once.
		this.route = new HttpRoute("", api.path(), maxBodyBytes, this::handle).awaitingOnlyServer();
		this.responses = jobs.memory();
		this.requests = new MemoryBudget(requestBytes);
		for (GatewayMethod<?, ?> method : GatewayMethod.of(services, maxBodyBytes, jobs)) {
			this.methods.put(method.definition().getMethodDescriptor().getFullMethodName(), method);
		}
	}

	@Override
	public String prefix() {
		return this.route.path();
	}

	@Override
	public boolean checksHost(String host) {
		return !this.ownHosts.contains(host);
	}

	@Override
	public HttpRoute find(String method, String path) {
		return this.route;
	}

	private CompletionStage<KvHttpResponse> handle(ReceivedRequest request) {
		ApiCalls calls = new ApiCalls(this.methods, request, this.responses, this.threads);
		long maxBytes = this.requests.maxBytes();
		long bytes = Longs.constrainToRange(REQUEST_BYTES + COPIES * Exchange.sizeBytes(request),
				maxBytes / MAX_REQUESTS, maxBytes);
		AtomicReference<Runnable> cancel = new AtomicReference<>(calls::cancel);
		PendingReply reply = new PendingReply(() -> requireNonNull(cancel.get()).run(), true);
		MemoryBudget.Waiter waiter = this.requests.whenFree(bytes, () -> this.threads.execute(() -> {
			boolean streamed = false;
			try {
				KvHttpResponse result = this.api.handle(request, calls);
				streamed = result.stream() != null;
				reply.complete(result);
			}
			catch (Throwable ex) {
				reply.completeExceptionally(ex);
			}
			finally {
				this.requests.release(bytes);
				calls.finish(streamed);
			}
		}));
		if (waiter != null) {
			cancel.set(() -> {
				calls.cancel();
				if (waiter.cancel()) {
					reply.complete(KvHttpResponse.error(503, "Service Unavailable"));
				}
			});
		}
		return reply;
	}

	@Override
	public void close() {
		this.threads.close();
	}

}
