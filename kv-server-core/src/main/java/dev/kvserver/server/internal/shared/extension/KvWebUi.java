package dev.kvserver.server.internal.shared.extension;

import java.util.List;
import java.util.Set;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvServerExtensions;
import io.grpc.ServerInterceptor;

/**
 * Web pages on the client port that call the server's own services, such as the console.
 * Immutable.
 * <p>
 * The pages call a method as they would through the JSON gateway, but below {@code api/}
 * instead of {@code /v3/}: {@code POST /console/api/kv/range}. This also works if the
 * gateway is disabled, but not over WebSocket. The calls pass the same interceptors and
 * permission checks as all others. A client certificate never identifies the user, since
 * it could belong to a proxy.
 * <p>
 * Other origins can only send requests below the path if
 * {@link dev.kvserver.server.options.HttpAccess} lists them by name; {@code *} is not
 * enough. {@code GET /} leads to the pages, unless the application has a handler for it.
 *
 * @param files serves the files of the pages. Its path is one name between slashes, such
 * as {@code /console/}; no other handler may use it. Responses are not cached unless they
 * have the header {@code Cache-Control}
 * @param methods the gRPC methods that the pages may call: full names such as
 * {@code etcdserverpb.KV/Range}, with {@code *} after the slash for all methods of a
 * service; unknown ones have no effect
 * @param interceptors interceptors that apply only to the pages' calls, invoked in this
 * order after {@link KvServerExtensions#interceptors()}
 */
public record KvWebUi(KvHttpHandler files, Set<String> methods, List<ServerInterceptor> interceptors) {

	/**
	 * Copies the collections.
	 * @throws IllegalArgumentException if the path of the files is invalid
	 */
	public KvWebUi {
		Checks.require(files.path().matches("/[\\w-]+/"), "path", files.path(), "one name between slashes");
		methods = Set.copyOf(methods);
		interceptors = List.copyOf(interceptors);
	}

}
