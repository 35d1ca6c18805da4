package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.server.extension.KvHttpResponse;

/**
 * {@code GET /version} (etcd-contract section 4.4).
 */
public final class VersionRoute {

	private VersionRoute() {
	}

	/**
	 * Creates the route.
	 * @param versions called for each request; must not block
	 * @return the route
	 */
	public static HttpRoute of(Supplier<Versions> versions) {
		return HttpRoute.get("/version", (query) -> CompletableFuture.completedFuture(versions.get().reply()));
	}

	/**
	 * The versions that etcd reports.
	 *
	 * @param server the version of this member
	 * @param cluster the version of the cluster; "not_decided" before the members have
	 * agreed on one
	 * @param storage the version of the stored data; "unknown" before it is known
	 */
	public record Versions(String server, String cluster, String storage) {

		/** The response to a request for the versions. */
		public KvHttpResponse reply() {
			return KvHttpResponse.json("{\"etcdserver\":" + Json.quote(this.server) + ",\"etcdcluster\":"
					+ Json.quote(this.cluster) + ",\"storage\":" + Json.quote(this.storage) + '}');
		}

	}

}
