package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import dev.kvserver.spring.boot.internal.settings.SecretProperties;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Masks cluster, encryption and backup secrets and user passwords in the {@code env} and
 * {@code configprops} endpoints, even if these endpoints are configured to show values.
 * Other values that contain a secret are masked too, such as the command line, or a
 * variable that the property refers to.
 */
public final class SecretSanitizer implements SanitizingFunction {

	private final List<String> secrets;

	public SecretSanitizer(Environment environment) {
		this.secrets = SecretProperties.values(Binder.get(environment));
	}

	@Override
	public SanitizableData apply(SanitizableData data) {
		Object value = data.getValue();
		boolean secret = value != null && (SecretProperties.mayContainSecret(data.getKey())
				|| this.secrets.stream().anyMatch(value.toString()::contains));
		return secret ? data.withSanitizedValue() : data;
	}

}
