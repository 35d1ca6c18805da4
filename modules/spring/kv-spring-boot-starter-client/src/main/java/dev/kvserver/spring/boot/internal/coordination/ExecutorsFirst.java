package dev.kvserver.spring.boot.internal.coordination;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Lets Spring destroy the executors before the beans that provide locks. An executor
 * awaits or interrupts its jobs when it is destroyed, and these may hold locks until
 * then. Spring does not see that dependency.
 */
public final class ExecutorsFirst implements SmartInitializingSingleton {

	private final ConfigurableListableBeanFactory beans;

	private final List<Class<?>> providers;

	/**
	 * Creates the order.
	 * @param beans the beans of the context
	 * @param providers the types of the beans that must outlast the executors
	 */
	public ExecutorsFirst(ConfigurableListableBeanFactory beans, Class<?>... providers) {
		this.beans = beans;
		this.providers = List.of(providers);
	}

	@Override
	public void afterSingletonsInstantiated() {
		List<String> executors = namesOf(List.of(Executor.class, TaskScheduler.class));
		for (String provider : namesOf(this.providers)) {
			executors.forEach((executor) -> this.beans.registerDependentBean(provider, executor));
		}
	}

	private List<String> namesOf(List<Class<?>> types) {
		return types.stream().flatMap((type) -> Stream.of(this.beans.getBeanNamesForType(type, false, false))).toList();
	}

}
