package dev.kvserver.spring.boot.autoconfigure.endpoint;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Masks the secrets of the cluster in the endpoints {@code env} and {@code configprops},
 * even if they show values. Other values that contain a secret are masked too, such as
 * the command line, or a variable that the property refers to.
 */
final class SecretSanitizer implements SanitizingFunction {

	private final List<String> secrets;

	SecretSanitizer(Environment environment) {
		Binder binder = Binder.get(environment);
		this.secrets = Stream.of("kv.cluster.secret", "kv.cluster.previous-secret")
			.map((name) -> binder.bind(name, String.class).orElseGet(() -> "").strip())
			.filter((secret) -> !secret.isEmpty())
			.toList();
	}

	@Override
	public SanitizableData apply(SanitizableData data) {
		String key = data.getKey().toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
		Object value = data.getValue();
		boolean secret = value != null && (key.matches("kvcluster(previous)?secret")
				|| this.secrets.stream().anyMatch(value.toString()::contains));
		return secret ? data.withSanitizedValue() : data;
	}

}
