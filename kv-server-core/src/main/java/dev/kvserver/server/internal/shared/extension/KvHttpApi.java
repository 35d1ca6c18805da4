package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;

/**
 * Another HTTP protocol for the store, such as etcd's v2 API. It translates requests into
 * calls of the server's own services. As with the JSON gateway, these calls pass the
 * interceptors, the permission checks and the limits of memory. This also works if the
 * gateway is disabled.
 */
public interface KvHttpApi {

	/**
	 * Returns the path below which it gets all requests, except those with OPTIONS.
	 * @return a path that starts and ends with '/'
	 */
	String path();

	/**
	 * Handles a request. May block; up to 512 requests are handled at a time.
	 * @param request the request. Its body can be three times as large as the largest
	 * request of the server; a larger one gets status 413
	 * @param calls makes calls for the client of this request, until this method returns
	 * @return the response, whose stream, if any, is one of {@code calls}; an exception
	 * results in status 500
	 */
	KvHttpResponse handle(KvHttpRequest request, ServiceCalls calls);

}
