package dev.kvserver.spring.boot.autoconfigure;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.kvserver.spring.boot.internal.sharing.ConditionalOnMissingOrWrappingBean;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks class names in files and annotations.
 */
class ClientAutoConfigurationImportsTests {

	private static final ClassLoader LOADER = ClientAutoConfigurationImportsTests.class.getClassLoader();

	@Test
	void everyListedClassIsAnAutoConfiguration() throws ClassNotFoundException {
		List<Class<?>> listed = ours();
		assertThat(listed).hasSizeGreaterThanOrEqualTo(3);
		for (Class<?> type : listed) {
			assertThat(type).hasAnnotation(AutoConfiguration.class).isFinal().isPublic();
			assertThat(type.getDeclaredMethods()).noneMatch((method) -> Modifier.isPublic(method.getModifiers()));
		}
	}

	@Test
	void everyBeanCanBeReplaced() throws ClassNotFoundException {
		List<Class<?>> types = new ArrayList<>();
		for (Class<?> type : ours()) {
			types.add(type);
			types.addAll(Arrays.asList(type.getDeclaredClasses()));
		}
		assertThat(types).flatMap((type) -> Arrays.asList(type.getDeclaredMethods()))
			.filteredOn((method) -> method.isAnnotationPresent(Bean.class))
			.hasSizeGreaterThan(20)
			.allMatch((method) -> method.isAnnotationPresent(ConditionalOnMissingBean.class)
					|| method.isAnnotationPresent(ConditionalOnMissingOrWrappingBean.class));
	}

	@Test
	void everyClassNamedInAnOrderExists() throws ClassNotFoundException {
		List<String> missing = new ArrayList<>();
		for (Class<?> type : ours()) {
			AutoConfiguration annotation = requireNonNull(
					AnnotationUtils.findAnnotation(type, AutoConfiguration.class));
			missing.addAll(Arrays.asList(annotation.beforeName()));
			missing.addAll(Arrays.asList(annotation.afterName()));
		}
		missing.removeIf((name) -> ClassUtils.isPresent(name, LOADER));
		// Only the module kv-rate-limits has this library, and tests the order.
		missing.removeIf((name) -> name.endsWith(".GatewayAutoConfiguration"));
		// Likewise the module kv-spring-session.
		missing.removeIf((name) -> name.endsWith(".ErrorWebFluxAutoConfiguration"));
		assertThat(missing).isEmpty();
	}

	private static List<Class<?>> ours() throws ClassNotFoundException {
		List<Class<?>> ours = new ArrayList<>();
		for (String name : ImportCandidates.load(AutoConfiguration.class, LOADER)) {
			if (name.startsWith("dev.kvserver.")) {
				ours.add(Class.forName(name));
			}
		}
		return ours;
	}

}
