package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;

/**
 * Another HTTP protocol for the store, such as etcd's v2 API. It translates requests into
 * calls of the server's own services. As with the JSON gateway, these calls pass the
 * interceptors, the permission checks and the memory limits. The API also works if the
 * gateway is disabled.
 */
public interface KvHttpApi {

	/**
	 * Returns the base path. This API receives all requests below it, except OPTIONS
	 * requests.
	 * @return a path that starts and ends with '/'
	 */
	String path();

	/**
	 * Handles a request. May block; up to 512 requests are handled at a time.
	 * @param request the request. Its body can be three times as large as the server's
	 * request size limit; a larger body gets status 413
	 * @param calls makes calls for the client of this request, until this method returns
	 * @return the response. If it has a stream, the stream must come from {@code calls}.
	 * An exception results in status 500
	 */
	KvHttpResponse handle(KvHttpRequest request, ServiceCalls calls);

}
