package dev.kvserver.spring.boot.server.internal.options;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.kvserver.api.KvOptions;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AssignableTypeFilter;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks each setting of all subclasses of {@link KvOptions}. The class path of the
 * starter has all modules with such classes.
 */
@Tag("integration")
class KvOptionsTests {

	static List<Field> settings() throws ClassNotFoundException {
		ClassPathScanningCandidateComponentProvider scanner = new ClassPathScanningCandidateComponentProvider(false);
		scanner.addIncludeFilter(new AssignableTypeFilter(KvOptions.AbstractBuilder.class));
		List<Field> fields = new ArrayList<>();
		for (BeanDefinition builder : scanner.findCandidateComponents("dev.kvserver")) {
			fields.addAll(List.of(Class.forName(builder.getBeanClassName()).getDeclaredFields()));
		}
		fields.removeIf(Field::isSynthetic);
		fields.forEach(ReflectionUtils::makeAccessible);
		return fields;
	}

	@ParameterizedTest
	@MethodSource("settings")
	void settingIsReadCopiedComparedAndShown(Field setting) throws ReflectiveOperationException {
		KvOptions.AbstractBuilder builder = builder(setting.getDeclaringClass().getEnclosingClass());
		KvOptions<?> original = builder.build();
		KvOptions<?> changed = original.toBuilder().build();
		assertThat(changed).isEqualTo(original).hasSameHashCodeAs(original);
		assertThat(original.toString()).contains(setting.getName() + "=");

		// The value bypasses the checks, so that it need not be valid.
		Object value = otherThan(setting.get(builder), setting.getType());
		setting.set(builder, value);
		setting.set(original.toBuilder(), value);
		assertThat(changed).as("builders do not change their options").isEqualTo(original);
		setting.set(ReflectionTestUtils.getField(changed, "values"), value);
		assertThat(changed).isNotEqualTo(original);
		assertThat(Objects.equals(changed.getClass().getMethod(setting.getName()).invoke(changed), value)).isTrue();
		assertThat(Objects.equals(setting.get(changed.toBuilder()), value)).isTrue();
		if (!Modifier.isFinal(setting.getModifiers())) {
			assertThat(builder.getClass().getMethod(setting.getName(), setting.getType())).isNotNull();
		}
	}

	private static KvOptions.AbstractBuilder builder(Class<?> options) throws ReflectiveOperationException {
		Method factory = Arrays.stream(options.getMethods())
			.filter((method) -> method.getName().equals("builder"))
			.findFirst()
			.orElseThrow();
		return (KvOptions.AbstractBuilder) factory.invoke(null,
				Arrays.stream(factory.getParameterTypes()).map(KvOptionsTests::any).toArray());
	}

	private static @Nullable Object otherThan(@Nullable Object value, Class<?> type) {
		if (type == boolean.class) {
			return Boolean.FALSE.equals(value);
		}
		if (type == long.class) {
			return -7L;
		}
		if (type == int.class) {
			return -7;
		}
		return (value != null) ? null : any(type);
	}

	private static Object any(Class<?> type) {
		if (type == Map.class) {
			return Map.of("a", List.of("http://a:1"));
		}
		if (type.isInterface()) {
			return Proxy.newProxyInstance(KvOptions.class.getClassLoader(), new Class<?>[] { type },
					(proxy, method, arguments) -> switch (method.getName()) {
						case "equals" -> System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
						case "hashCode" -> 0;
						default -> "any";
					});
		}
		return type.isEnum() ? type.getEnumConstants()[0] : new SpringObjenesis().newInstance(type);
	}

}
