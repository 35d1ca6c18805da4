package dev.kvserver.spring.boot.internal.leader;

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
		keepGate((ProxyMethodInvocation) invocation);
		return invocation.proceed();
	};

	private final Turn.Gate gate;

	private boolean arrived;

	private ScheduledCall(Turn.Gate gate) {
		this.gate = gate;
	}

	/** Lets a proxy with {@code @Async} pass its turns on to the executor's threads. */
	public static void prepare(Advised proxy) {
		if (proxy.indexOf(BEFORE_ASYNC) < 0
				&& Stream.of(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance)) {
			proxy.addAdvice(0, BEFORE_ASYNC);
		}
	}

	/** Runs Spring's task for a job, whose call has to pass the given gate. */
	public static void run(Runnable task, Turn.Gate gate) {
		ScopedValue.where(CURRENT, new ScheduledCall(gate)).run(task);
	}

	/** Returns the gate of a call, which also applies when other advice repeats it. */
	static Turn.@Nullable Gate keepGate(ProxyMethodInvocation invocation) {
		Turn.Gate gate = gate(invocation);
		invocation.setUserAttribute(GATE, gate);
		return gate;
	}

	/**
	 * Returns the gate of a scheduled call, and {@code null} for any other. The first
	 * call within a task is the scheduled one, and all others are nested.
	 */
	static Turn.@Nullable Gate gate(ProxyMethodInvocation invocation) {
		if (invocation.getUserAttribute(GATE) instanceof Turn.Gate passedOn) {
			return passedOn;
		}
		if (!CURRENT.isBound() || CURRENT.get().arrived) {
			return null;
		}
		CURRENT.get().arrived = true;
		return CURRENT.get().gate;
	}

}
