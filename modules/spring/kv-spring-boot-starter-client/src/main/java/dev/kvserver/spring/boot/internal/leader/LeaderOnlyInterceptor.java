package dev.kvserver.spring.boot.internal.leader;

import java.io.InterruptedIOException;
import java.lang.reflect.Method;
import java.nio.channels.ClosedByInterruptException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import dev.kvserver.api.internal.Causes;
import dev.kvserver.api.internal.Text;
import dev.kvserver.spring.boot.internal.support.MethodAdvisingPostProcessor;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.listener.KvListener;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/** Only proceeds with calls while this instance is the leader, or the job's runner. */
final class LeaderOnlyInterceptor implements MethodInterceptor {

	private static final boolean REACTIVE = ClassUtils.isPresent("org.reactivestreams.Publisher",
			LeaderOnlyInterceptor.class.getClassLoader());

	private static final Log logger = LogFactory.getLog(LeaderOnlyInterceptor.class);

	private final Function<Method, LeaderRole> roles;

	/** The methods that were reported as skipped. */
	private final Set<Method> skipped = ConcurrentHashMap.newKeySet();

	LeaderOnlyInterceptor(Function<Method, LeaderRole> roles) {
		this.roles = roles;
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Method method = MethodAdvisingPostProcessor.targetMethod(invocation);
		LeaderRole role = this.roles.apply(method);
		ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
		Class<?> type = method.getReturnType();
		if (REACTIVE && LeaderPublisher.isSupported(type)) {
			// Defer the call, since the method may begin its work before it returns.
			return LeaderPublisher.defer(role, () -> chooseGate(ScheduledCall.gate(call), method, role), type,
					() -> call.invocableClone().proceed());
		}
		Turn.Gate gate = chooseGate(ScheduledCall.keepGate(call), method, role);
		if (!REACTIVE || !KotlinDetector.isSuspendingFunction(method)) {
			return run(invocation, method, role, gate);
		}
		// Spring turns the function into a publisher, which has not started yet.
		Object value = run(invocation, method, role, gate.unrecorded());
		return (value != null && LeaderPublisher.isSupported(value.getClass()))
				? LeaderPublisher.defer(role, () -> gate, value.getClass(), () -> value) : value;
	}

	/**
	 * Returns the gate with which a call keeps the right of the calling thread's turn on
	 * another thread, or {@code null} if the thread has no turn that needs one.
	 */
	Turn.@Nullable Gate gateOfCurrentTurn(MethodInvocation invocation) {
		return this.roles.apply(MethodAdvisingPostProcessor.targetMethod(invocation)).gateOfCurrentTurn();
	}

	/** Warns once about a method that a turn may have handed to another thread. */
	private Turn.Gate chooseGate(Turn.@Nullable Gate scheduled, Method method, LeaderRole role) {
		if (scheduled == null && role.leadership() == null && role.candidacy() != null && role.work().isActive()
				&& this.skipped.add(method)) {
			logger.warn("""
					%s is skipped, since another instance leads %s, although a job of that role is running here. If \
					that job calls the method on another thread, either make the method @Async, or remove its \
					@KvLeaderOnly and pass it the ownership that KvLeadership.leadership(role) returns on the \
					job's thread. This is only logged once""".formatted(ClassUtils.getQualifiedMethodName(method),
					Text.quote(role.name())));
		}
		return role.gateOr(scheduled);
	}

	private static @Nullable Object run(MethodInvocation invocation, Method method, LeaderRole role, Turn.Gate gate)
			throws Throwable {
		@Nullable Object[] result = { emptyResult(method.getReturnType()) };
		// A nested call propagates an interruption, so that the outer call also ends.
		boolean nested = role.work().isRunningHere();
		role.work().run(gate.ownership(), (ownership) -> {
			Turn turn = gate.beginning().get();
			if (turn == null) {
				return;
			}
			KvJobOutcome outcome = KvJobOutcome.FAILED;
			try {
				result[0] = role.<@Nullable Object>callAs(ownership,
						() -> nested ? invocation.proceed() : proceed(invocation, method, role));
				outcome = KvJobOutcome.SUCCEEDED;
			}
			finally {
				turn.end(role.work().wasInterruptedHere() ? KvJobOutcome.UNFINISHED : outcome).join();
			}
		});
		return result[0];
	}

	/**
	 * Proceeds with the call, and handles the expected interruption of a job or a
	 * listener, which would otherwise be logged as an error.
	 */
	private static @Nullable Object proceed(MethodInvocation invocation, Method method, LeaderRole role)
			throws Throwable {
		try {
			return invocation.proceed();
		}
		catch (Exception ex) {
			if (!role.work().wasInterruptedHere() || !isInterruption(ex) || !isCalledInBackground(method)) {
				throw ex;
			}
			logger.info("Interrupted " + ClassUtils.getQualifiedMethodName(method) + ", since the leadership of "
					+ Text.quote(role.name()) + " ends");
			Thread.currentThread().interrupt();
			return emptyResult(method.getReturnType());
		}
	}

	/** Whether the method usually has no caller that could handle its exception. */
	private static boolean isCalledInBackground(Method method) {
		boolean async = AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
		return (async && method.getReturnType() == void.class)
				|| AnnotatedElementUtils.hasAnnotation(method, KvListener.class)
				|| !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class).isEmpty();
	}

	/** Blocking calls of the client report an interruption as a cancellation. */
	private static boolean isInterruption(Throwable failure) {
		for (Throwable cause : Causes.of(failure)) {
			if (cause.getSuppressed().length > 0) {
				// Something else has failed as well, such as a rollback.
				return false;
			}
			// Subclasses of InterruptedIOException are timeouts.
			if (cause instanceof InterruptedException || cause instanceof CancellationException
					|| cause instanceof ClosedByInterruptException
					|| cause.getClass() == InterruptedIOException.class) {
				return true;
			}
		}
		return false;
	}

	private static @Nullable Object emptyResult(Class<?> type) {
		if (type == Optional.class) {
			return Optional.empty();
		}
		return (type == CompletableFuture.class || type == CompletionStage.class)
				? CompletableFuture.completedFuture(null) : null;
	}

}
