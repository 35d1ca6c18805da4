package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.ExposableEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;

/**
 * The Actuator's paths, which must respond even while the store is unavailable. A request
 * for one of these paths waits only briefly for its session, and then continues as if it
 * had no session cookie, without the session's permissions. It does not get a new session
 * either, since the new cookie would replace the visitor's existing cookie.
 */
final class ActuatorPaths {

	static final Duration SESSION_TIMEOUT = Duration.ofSeconds(1);

	private final String base;

	private final List<String> prefixes = new ArrayList<>();

	/** Called for the first request, since filters are created before the endpoints. */
	ActuatorPaths(BeanFactory beans) {
		PathMappedEndpoints endpoints = beans.getBeanProvider(PathMappedEndpoints.class)
			.getIfUnique(() -> new PathMappedEndpoints("", List.of()));
		this.base = endpoints.getBasePath();
		this.prefixes.addAll(endpoints.getAllPaths());
		endpoints.forEach((each) -> {
			if (each instanceof ExposableEndpoint<?> endpoint) {
				this.prefixes.addAll(endpoints.getAdditionalPaths(WebServerNamespace.SERVER, endpoint.getEndpointId()));
			}
		});
	}

	boolean contain(String path) {
		return (!path.isEmpty() && path.equals(this.base)) || this.prefixes.stream()
			.anyMatch((each) -> path.equals(each) || (path.startsWith(each) && path.charAt(each.length()) == '/'));
	}

}
