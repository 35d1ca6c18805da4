package dev.kvserver.spring.boot.internal.leader;

import java.util.function.Function;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Tells the turn of a job from a call by the application, which has no record.
 */
public final class ScheduledCall {

	private static final ScopedValue<ScheduledCall> CURRENT = ScopedValue.newInstance();

	private static final String GATE = Turn.Gate.class.getName();

	private static final MethodInterceptor BEFORE_ASYNC = (invocation) -> {
		if (CURRENT.isBound()) {
			keepGate((ProxyMethodInvocation) invocation);
		}
		return invocation.proceed();
	};

	private final Object bean;

	private final Function<Boolean, @Nullable Turn> job;

	private boolean arrived;

	private boolean matched;

	private volatile boolean begun;

	private ScheduledCall(Object bean, Function<Boolean, @Nullable Turn> job) {
		this.bean = bean;
		this.job = job;
	}

	/** Lets a proxy with {@code @Async} pass its turns on to the executor's threads. */
	public static void prepare(Advised proxy) {
		if (proxy.indexOf(BEFORE_ASYNC) < 0
				&& Stream.of(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance)) {
			proxy.addAdvice(0, BEFORE_ASYNC);
		}
	}

	/**
	 * Runs a task for a job. If the task belongs to another bean, its call is skipped.
	 * @return whether the task has called the job's bean
	 */
	public static boolean run(Runnable task, Object bean, Function<Boolean, @Nullable Turn> job) {
		ScheduledCall call = new ScheduledCall(bean, job);
		ScopedValue.where(CURRENT, call).run(task);
		return call.matched;
	}

	/** Returns the gate of a call, which also applies when other advice repeats it. */
	static Turn.Gate keepGate(ProxyMethodInvocation invocation) {
		Turn.Gate gate = gate(invocation);
		invocation.setUserAttribute(GATE, gate);
		return gate;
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
		return call.matched ? call::begin : Turn.Gate.CLOSED;
	}

	/** Each further attempt, such as one by {@code @Retryable}, is a turn of its own. */
	private @Nullable Turn begin() {
		Turn turn = this.job.apply(this.begun);
		this.begun = turn != null;
		return turn;
	}

}
