package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.bootstrap.BootstrapContext;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNullElse;

/** Finds the handler with which libraries decrypt values during the import. */
final class Decryption {

	private static final boolean CLOUD_PRESENT = ClassUtils.isPresent(
			"org.springframework.cloud.bootstrap.TextEncryptorConfigBootstrapper", Decryption.class.getClassLoader());

	private Decryption() {
	}

	static BindHandler of(BootstrapContext bootstrap) {
		return CLOUD_PRESENT ? new OnDemand(bootstrap) : registeredIn(bootstrap);
	}

	private static BindHandler registeredIn(BootstrapContext bootstrap) {
		return requireNonNullElse(bootstrap.getOrElse(BindHandler.class, null), BindHandler.DEFAULT);
	}

	/**
	 * Only asks for the handler when a value is encrypted. Spring Cloud creates its
	 * encryptor along with the handler, and later makes it the application's bean. During
	 * the import, that encryptor would miss a key that belongs to a profile.
	 */
	private record OnDemand(BootstrapContext bootstrap) implements BindHandler {

		@Override
		public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
				Object result) {
			// The second notation is Jasypt's, which may have registered its handler
			// first.
			if (result instanceof String text && (text.startsWith("{cipher}") || text.startsWith("ENC("))) {
				return registeredIn(this.bootstrap).onSuccess(name, target, context, result);
			}
			return result;
		}

	}

}
