package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.ExposableEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;

/**
 * The paths of the Actuator, which must answer while the store does not. A request for
 * them waits only briefly for its session, and then continues like one without a cookie.
 * So it has no rights from that session. It gets no new session either, whose cookie
 * would replace that of the visitor.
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
