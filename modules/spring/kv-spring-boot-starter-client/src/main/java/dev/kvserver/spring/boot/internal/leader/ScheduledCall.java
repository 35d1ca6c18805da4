package dev.kvserver.spring.boot.internal.leader;

import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInterceptor;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Tells the turn of a job from a call by the application, which has no record. Only used
 * by the thread that runs the task.
 */
final class ScheduledCall {

	private static final ScopedValue<ScheduledCall> CURRENT = ScopedValue.newInstance();

	private static final String GATE = Turn.Gate.class.getName();

	private static final MethodInterceptor BEFORE_ASYNC = (invocation) -> {
		ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
		if (CURRENT.isBound()) {
			call.setUserAttribute(GATE, gate(call));
		}
		return call.proceed();
	};

	private final Object bean;

	private final Job job;

	private boolean arrived;

	private boolean matched;

	private ScheduledCall(Object bean, Job job) {
		this.bean = bean;
		this.job = job;
	}

	/** Lets a proxy with {@code @Async} pass its turns on to the executor's threads. */
	static void prepare(Advised proxy) {
		if (proxy.indexOf(BEFORE_ASYNC) < 0
				&& Stream.of(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance)) {
			proxy.addAdvice(0, BEFORE_ASYNC);
		}
	}

	/**
	 * Runs a task for a job. If the task belongs to another bean, its call is skipped.
	 * @return whether the task has called the job's bean
	 */
	static boolean run(Runnable task, Object bean, Job job) {
		ScheduledCall call = new ScheduledCall(bean, job);
		ScopedValue.where(CURRENT, call).run(task);
		return call.matched;
	}

	/** The first call within a task is the scheduled one, and all others are nested. */
	static Turn.Gate gate(ProxyMethodInvocation invocation) {
		if (invocation.getUserAttribute(GATE) instanceof Turn.Gate passedOn) {
			return passedOn;
		}
		if (!CURRENT.isBound() || CURRENT.get().arrived) {
			return Turn.Gate.OPEN;
		}
		ScheduledCall call = CURRENT.get();
		call.arrived = true;
		call.matched = invocation.getProxy() == call.bean;
		return call.matched ? call.job::begin : Turn.Gate.CLOSED;
	}

}
