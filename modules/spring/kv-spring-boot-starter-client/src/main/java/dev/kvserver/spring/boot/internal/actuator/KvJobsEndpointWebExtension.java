package dev.kvserver.spring.boot.internal.actuator;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * Puts the reason for a refusal into the response, since Spring Boot's error page leaves
 * out the message of an exception.
 */
@EndpointWebExtension(endpoint = KvJobsEndpoint.class)
public final class KvJobsEndpointWebExtension {

	private final KvJobsEndpoint endpoint;

	public KvJobsEndpointWebExtension(KvJobsEndpoint endpoint) {
		this.endpoint = endpoint;
	}

	/** See {@link KvJobsEndpoint#control}. */
	@WriteOperation(produces = { KvJobsEndpoint.V3_JSON, KvJobsEndpoint.V2_JSON, KvJobsEndpoint.JSON })
	public WebEndpointResponse<Refusal> control(@Selector String name, String action, @Nullable String role) {
		try {
			this.endpoint.control(name, action, role);
			return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NO_CONTENT);
		}
		catch (InvalidEndpointRequestException ex) {
			return new WebEndpointResponse<>(new Refusal(ex.getReason()), WebEndpointResponse.STATUS_BAD_REQUEST);
		}
	}

	/**
	 * The response to a request that has changed nothing.
	 *
	 * @param reason why the request was refused
	 */
	public record Refusal(@Nullable String reason) implements OperationResponseBody {

	}

}
