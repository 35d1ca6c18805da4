package dev.kvserver.spring.boot.internal.sharing;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.support.AnnotatedMethods;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Inspects the beans of a context without creating them. Until a bean exists, only the
 * type in its definition is known.
 */
public final class DeclaredBeans {

	private final ConfigurableListableBeanFactory beans;

	public DeclaredBeans(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	/** Whether there is a bean of a type. */
	public boolean has(Class<?> type) {
		return names(type).findAny().isPresent();
	}

	/** Whether a method of a bean has the annotation with this class name. */
	public boolean hasMethodWith(String annotation) {
		return names(Object.class).flatMap(this::applicationClass)
			.anyMatch((type) -> AnnotatedMethods.existIn(type, annotation));
	}

	/** Whether a bean takes a type as a parameter, or was otherwise injected with it. */
	public boolean injects(Class<?> type) {
		return names(type).anyMatch((name) -> this.beans.getDependentBeans(name).length > 0)
				|| names(Object.class).flatMap(this::creators)
					.flatMap((creator) -> Stream.of(creator.getParameterTypes()))
					.anyMatch(type::isAssignableFrom);
	}

	/**
	 * Whether one of the application's own beans has a parameter or a field of a type, or
	 * of a provider of that type.
	 */
	public boolean applicationInjects(Class<?> type) {
		return !injectedByApplication(List.of(type)).isEmpty();
	}

	/** Returns the types for which {@link #applicationInjects} holds, with one scan. */
	List<Class<?>> injectedByApplication(List<Class<?>> types) {
		List<Class<?>> present = types.stream().filter(this::has).toList();
		if (present.isEmpty()) {
			return present;
		}
		List<Class<?>> points = names(Object.class).filter(this.beans::containsBeanDefinition)
			.filter((name) -> !isFromLibrary(name))
			.flatMap(this::injectionPoints)
			.distinct()
			.map(ResolvableType::forType)
			.<Class<?>>flatMap((point) -> Stream.of(point.toClass(), point.getGeneric().toClass()))
			.toList();
		return present.stream().filter((type) -> points.stream().anyMatch(type::isAssignableFrom)).toList();
	}

	private Stream<Type> injectionPoints(String name) {
		List<Type> types = new ArrayList<>();
		try {
			creators(name).forEach((creator) -> types.addAll(List.of(creator.getGenericParameterTypes())));
			applicationClass(name).forEach((bean) -> {
				ReflectionUtils.doWithFields(bean, (field) -> types.add(field.getGenericType()));
				ReflectionUtils.doWithMethods(bean,
						(setter) -> types.addAll(List.of(setter.getGenericParameterTypes())),
						(method) -> method.isAnnotationPresent(Autowired.class));
			});
		}
		catch (TypeNotPresentException | IllegalStateException | LinkageError ex) {
			// The class of a library refers to an optional dependency that is absent.
		}
		return types.stream();
	}

	/**
	 * Whether every bean of a type takes another bean of that type as a parameter. Also
	 * true if there are no beans of the type.
	 */
	boolean hasOnlyWrappers(Class<?> type) {
		return names(type)
			.allMatch((name) -> creators(name).flatMap((creator) -> Stream.of(creator.getParameterTypes()))
				.anyMatch(type::isAssignableFrom));
	}

	/** Whether this context has beans of a type, and the starters define all of them. */
	public boolean isAutoConfigured(Class<?> type) {
		return has(type) && names(type).allMatch((name) -> creators(name).map(Executable::getDeclaringClass)
			.anyMatch((owner) -> owner.getName().startsWith("dev.kvserver.")
					&& owner.isAnnotationPresent(AutoConfiguration.class)));
	}

	/**
	 * Whether an auto-configuration defines a bean. The configurations that Spring Boot
	 * imports, and those of {@code net.devh}, lack the annotation.
	 */
	public boolean isFromLibrary(String name) {
		return this.beans.containsBeanDefinition(name) && creators(name).map(Executable::getDeclaringClass)
			.flatMap((owner) -> Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getEnclosingClass))
			.anyMatch((owner) -> owner.isAnnotationPresent(AutoConfiguration.class)
					|| Stream.of("org.springframework.boot.", "net.devh.boot.").anyMatch(owner.getName()::startsWith));
	}

	private Stream<String> names(Class<?> type) {
		return Stream.of(this.beans.getBeanNamesForType(type, true, false));
	}

	private Stream<Class<?>> applicationClass(String name) {
		Object bean = this.beans.containsSingleton(name) ? this.beans.getSingleton(name) : null;
		Class<?> type = (bean != null && AopUtils.isAopProxy(bean)) ? AopUtils.getTargetClass(bean)
				: this.beans.getType(name, false);
		return (type == null || isSpringClass(type.getName())) ? Stream.empty() : Stream.of(type);
	}

	/**
	 * Whether a class belongs to Spring. Most beans do, and scanning them would slow down
	 * startup. The application's packages are exempt, since applications such as
	 * PetClinic also use Spring's package prefix.
	 */
	private boolean isSpringClass(String type) {
		return type.startsWith("org.springframework.") && !(AutoConfigurationPackages.has(this.beans)
				&& AutoConfigurationPackages.get(this.beans).stream().anyMatch(type::startsWith));
	}

	private Stream<Executable> creators(String name) {
		Method factory = (this.beans.containsBeanDefinition(name)
				&& this.beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
						? definition.getResolvedFactoryMethod() : null;
		return (factory != null) ? Stream.of(factory)
				: applicationClass(name).flatMap((type) -> Stream.of(type.getDeclaredConstructors()));
	}

}
