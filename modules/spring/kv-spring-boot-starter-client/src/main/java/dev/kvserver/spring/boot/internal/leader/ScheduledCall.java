package dev.kvserver.spring.boot.internal.leader;

import java.util.List;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Tells the turn of a job from a call by the application, which has no record.
 */
public final class ScheduledCall {

	private static final ScopedValue<ScheduledCall> CURRENT = ScopedValue.newInstance();

	private static final String GATE = Turn.Gate.class.getName();

	private final Turn.Gate gate;

	private boolean arrived;

	private ScheduledCall(Turn.Gate gate) {
		this.gate = gate;
	}

	/**
	 * Lets a proxy whose leader-only methods can be {@code @Async} pass a turn, or the
	 * right of the calling turn, on to the executor's threads.
	 */
	public static void prepare(Advised proxy) {
		List<Advisor> advisors = List.of(proxy.getAdvisors());
		if (advisors.stream().noneMatch(AsyncAnnotationAdvisor.class::isInstance)
				|| advisors.stream().anyMatch((each) -> each.getAdvice() instanceof BeforeAsync)) {
			return;
		}
		for (Advisor each : advisors) {
			if (each instanceof PointcutAdvisor methods && each.getAdvice() instanceof LeaderOnlyInterceptor leader) {
				proxy.addAdvisor(0, new DefaultPointcutAdvisor(methods.getPointcut(), new BeforeAsync(leader)));
			}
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

	/** Attaches its gate to a call while that is still on the caller's thread. */
	private record BeforeAsync(LeaderOnlyInterceptor leader) implements MethodInterceptor {

		@Override
		public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
			ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
			if (keepGate(call) == null) {
				call.setUserAttribute(GATE, this.leader.gateOfCurrentTurn(call));
			}
			return call.proceed();
		}

	}

}
