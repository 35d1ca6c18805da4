package dev.kvserver.spring.boot.test;

import java.util.List;

import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Reports the missing dependency if the test fixture is used with only the client
 * starter. Runs before a server class fails to load, and before the application can
 * connect to its real server.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ServerStarterCheck implements ContextCustomizerFactory {

	static final boolean PRESENT = ClassUtils.isPresent("dev.kvserver.spring.boot.server.KvServerFactory",
			ServerStarterCheck.class.getClassLoader());

	@Override
	public @Nullable ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> attributes) {
		if (!PRESENT && TestContextAnnotationUtils.hasAnnotation(testClass, AutoConfigureTestKv.class)) {
			throw new IllegalStateException("@AutoConfigureTestKv and @KvTest need the KV server. "
					+ "Add the dependency 'dev.kvserver:kv-spring-boot-starter' with the test scope.");
		}
		return null;
	}

}
