package dev.kvserver.spring.boot.internal.coordination;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.ResolvableType;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the elections that an application runs itself. Initiators have no common type,
 * but each has a field of the type {@link Candidate}. A bean that only asks a candidate
 * whether it leads has to declare its class, since that interface does not tell.
 */
public final class Initiators {

	private Initiators() {
	}

	/** Whether objects of a class are initiators, or have one in a field. */
	public static boolean runsElections(Class<?> type) {
		return type != IntegrationCandidates.class && (isInitiator(type) || hasInitiator(type));
	}

	private static boolean isInitiator(Class<?> type) {
		return fieldTypes(type).contains(Candidate.class) && !Candidate.class.isAssignableFrom(type);
	}

	private static boolean hasInitiator(Class<?> type) {
		return fieldTypes(type).stream().anyMatch(Initiators::isInitiator);
	}

	/** Includes their type arguments. */
	private static List<Class<?>> fieldTypes(Class<?> type) {
		List<Class<?>> types = new ArrayList<>();
		try {
			ReflectionUtils.doWithFields(type, (field) -> {
				types.add(field.getType());
				Stream.of(ResolvableType.forField(field).resolveGenerics())
					.filter(Objects::nonNull)
					.forEach(types::add);
			});
			return types;
		}
		catch (IllegalStateException | TypeNotPresentException | LinkageError ex) {
			// A field can refer to a missing library.
			return types;
		}
	}

	/** Returns the roles that have an initiator in a context or its ancestors. */
	static Set<String> roles(ConfigurableListableBeanFactory beans) {
		Set<String> roles = new HashSet<>();
		// Lazy ones would be created next. Until then, their dependencies are unknown.
		beans.getBeansOfType(SmartLifecycle.class, false, false);
		beans.getBeansOfType(LockRegistryLeaderInitiator.class, false, false)
			.values()
			.forEach((initiator) -> roles.add(initiator.getContext().getRole()));
		for (String name : beans.getBeanNamesForType(Candidate.class)) {
			if (Stream.concat(Stream.of(name), Stream.of(beans.getDependentBeans(name)))
				.filter(beans::containsBean)
				.map(beans::getType)
				.anyMatch((type) -> type != null && runsElections(type))) {
				roles.add(beans.getBean(name, Candidate.class).getRole());
			}
		}
		if (beans.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent) {
			roles.addAll(roles(parent));
		}
		return roles;
	}

}
