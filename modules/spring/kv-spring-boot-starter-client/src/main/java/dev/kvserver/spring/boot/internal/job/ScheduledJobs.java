package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.internal.leader.KvLeaderOnlyBeanPostProcessor;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.leader.ScheduledCall;
import dev.kvserver.spring.boot.internal.support.AnnotatedMethods;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** The scheduled methods of a context that only run on the leader. Thread-safe. */
public final class ScheduledJobs implements BeanPostProcessor, SmartInitializingSingleton, DisposableBean, Ordered {

	private final ConfigurableListableBeanFactory beans;

	private final Map<String, JobMethod> methods = new ConcurrentHashMap<>();

	private final Map<String, JobRunner> runners = new ConcurrentHashMap<>();

	public ScheduledJobs(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	/** Follows the post-processor that creates the proxies. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE + 3;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof Advised && !(bean instanceof AopInfrastructureBean) && hasUniqueName(beanName)) {
			AnnotatedMethods.find(AopUtils.getTargetClass(bean), KvLeaderOnly.class).forEach((method, annotation) -> {
				if (!AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).isEmpty()) {
					String role = this.beans.getBean(KvLeaderOnlyBeanPostProcessor.class).role(method);
					add(new JobMethod(beanName + "." + method.getName(), role, annotation.repeatable(), bean, method));
				}
			});
		}
		return bean;
	}

	/** The objects of a prototype have one name, so they cannot have a record each. */
	private boolean hasUniqueName(String beanName) {
		return this.beans.containsBeanDefinition(beanName)
				&& !this.beans.getMergedBeanDefinition(beanName).isPrototype();
	}

	private boolean hasLazyBeans() {
		return Stream.of(this.beans.getBeanDefinitionNames())
			.filter((name) -> !this.beans.containsSingleton(name))
			.flatMap((name) -> Stream.ofNullable(this.beans.getType(name, false)))
			.anyMatch((type) -> !KvLeaderOnlyBeanPostProcessor.annotatedMethods(type).isEmpty());
	}

	@Override
	public void afterSingletonsInstantiated() {
		// A singleton follows all bean definitions, so this configurer sees the scheduler
		// that the other configurers have chosen.
		this.beans.registerSingleton("kvJobScheduler", (SchedulingConfigurer) this::configureTasks);
	}

	/** Adds a method. A scoped bean that is created again replaces its predecessor. */
	private void add(JobMethod method) {
		this.methods.put(method.name(), method);
		JobRunner replaced = this.runners.remove(method.name());
		if (replaced != null) {
			replaced.close();
		}
	}

	private void configureTasks(ScheduledTaskRegistrar registrar) {
		TaskScheduler scheduler = registrar.getScheduler();
		if (scheduler != null && (!this.methods.isEmpty() || hasLazyBeans())) {
			registrar.setTaskScheduler(new JobScheduler(scheduler, this));
		}
	}

	/**
	 * Returns the jobs that a task may belong to, or none if its turns need no record.
	 * @param period provides the time between its turns, {@code null} if it has none
	 */
	List<JobRunner> runners(Runnable task, Supplier<@Nullable Duration> period, TaskScheduler scheduler) {
		List<JobMethod> matching = this.methods.values().stream().filter((method) -> method.matches(task)).toList();
		if (matching.isEmpty()) {
			return List.of();
		}
		LeadershipLifecycle lifecycle = this.beans.getBean(LeadershipLifecycle.class);
		Duration between = period.get();
		if (between != null && between.compareTo(lifecycle.settings().timeToLive()) <= 0) {
			return List.of();
		}
		return matching.stream().map((method) -> this.runners.computeIfAbsent(method.name(), (_) -> {
			ScheduledCall.prepare((Advised) method.bean());
			LeaderRole role = lifecycle.role(method.role());
			JobRunner runner = new JobRunner(method, role, this.beans.getBean(KvClient.class), lifecycle.settings(),
					scheduler);
			role.jobs().add(runner);
			this.beans.getBean(JobRegistry.class).add(runner);
			runner.useClockOf(task);
			return runner;
		})).toList();
	}

	@Override
	public void destroy() {
		this.runners.values().forEach(JobRunner::close);
	}

}
