package dev.kvserver.spring.boot.internal.coordination;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Lets Spring destroy the executors before the beans that provide locks. An executor
 * awaits or interrupts its jobs when it is destroyed, and the jobs may hold locks until
 * then. Spring does not see that dependency.
 */
public final class ExecutorsFirst implements SmartInitializingSingleton {

	private final ConfigurableListableBeanFactory beans;

	private final Class<?> provider;

	/**
	 * Creates an instance.
	 * @param beans the beans of the context
	 * @param provider the type of the beans that must outlast the executors
	 */
	public ExecutorsFirst(ConfigurableListableBeanFactory beans, Class<?> provider) {
		this.beans = beans;
		this.provider = provider;
	}

	@Override
	public void afterSingletonsInstantiated() {
		List<String> executors = namesOf(Executor.class, TaskScheduler.class);
		for (String name : namesOf(this.provider)) {
			executors.forEach((executor) -> this.beans.registerDependentBean(name, executor));
		}
	}

	private List<String> namesOf(Class<?>... types) {
		return Stream.of(types)
			.flatMap((type) -> Stream.of(this.beans.getBeanNamesForType(type, false, false)))
			.toList();
	}

}
