package dev.kvserver.spring.config.internal;

import java.lang.reflect.Executable;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

import dev.kvserver.spring.config.KvConfig;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runtime hints for the types of the {@link KvConfig} objects that beans inject. Spring
 * Boot only registers hints for types that are beans.
 */
final class KvConfigHints implements BeanRegistrationAotProcessor {

	@Override
	public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
		Class<?> owner = ClassUtils.getUserClass(bean.getBeanClass());
		Set<Class<?>> types = new LinkedHashSet<>();
		ReflectionUtils.doWithFields(owner, (field) -> collect(ResolvableType.forField(field, owner), types));
		// This includes the parameters of @Bean methods.
		Stream
			.<Executable>concat(Arrays.stream(owner.getDeclaredConstructors()),
					Arrays.stream(ReflectionUtils.getAllDeclaredMethods(owner)))
			.flatMap((executable) -> Arrays.stream(executable.getGenericParameterTypes()))
			.forEach((type) -> collect(ResolvableType.forType(type, ResolvableType.forClass(owner)), types));
		if (types.isEmpty()) {
			return null;
		}
		return (generation, code) -> {
			BindableRuntimeHintsRegistrar.forTypes(types).registerHints(generation.getRuntimeHints());
			types.forEach((type) -> generation.getRuntimeHints()
				.reflection()
				.registerType(type, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS, MemberCategory.INVOKE_DECLARED_METHODS,
						MemberCategory.ACCESS_DECLARED_FIELDS));
		};
	}

	/** Also looks into a wrapper, such as an {@code ObjectProvider}. */
	private static void collect(ResolvableType injected, Set<Class<?>> types) {
		ResolvableType holder = (injected.toClass() == KvConfig.class) ? injected : injected.getGeneric();
		if (holder.toClass() == KvConfig.class && holder.getGeneric().toClass() != Object.class) {
			types.add(holder.getGeneric().toClass());
		}
	}

}
