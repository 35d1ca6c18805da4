package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.settings.Durations;
import dev.kvserver.spring.boot.internal.support.MethodAdvisingPostProcessor;
import dev.kvserver.spring.boot.internal.support.TransactionManagers;
import dev.kvserver.spring.boot.lock.KvLocked;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.Ordered;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

import static java.util.Objects.requireNonNull;

/**
 * Creates proxies for beans with methods that are annotated with {@link KvLocked}, and
 * connects the {@link KvLocks} beans with the transaction managers.
 */
public final class KvLockedBeanPostProcessor extends MethodAdvisingPostProcessor implements SmartInitializingSingleton {

	private static final long serialVersionUID = 1L;

	private static final Set<String> KOTLIN_RESULTS = Set.of("kotlinx.coroutines.flow.Flow", "kotlinx.coroutines.Job");

	private final transient Map<Method, Settings> methods = new ConcurrentHashMap<>();

	private final transient LockContext context = new LockContext();

	private final transient Entities entities = new Entities();

	private final transient @Nullable TransactionManagers transactionManagers = LockedCall.TRANSACTIONS
			? Transactions.managersFor(this.context) : null;

	public KvLockedBeanPostProcessor(ConfigurableListableBeanFactory beans) {
		// The post-processors of @KvLeaderOnly, @Retryable and @Async run later, so their
		// advice runs first.
		super(beans, KvLocked.class, "cannot be locked", HIGHEST_PRECEDENCE + 1);
		BeanFactory parent = beans.getParentBeanFactory();
		if (parent != null) {
			parent.getBeanProvider(KvLocks.class).forEach(this.context::observe);
		}
	}

	public LockContext context() {
		return this.context;
	}

	@Override
	protected MethodInterceptor interceptor() {
		// Cache the bean, since a method can still be called while its context closes.
		Supplier<KvLocks> locks = SingletonSupplier.of(this::findLocks);
		return (invocation) -> {
			Method method = targetMethod(invocation);
			Settings settings = settings(method);
			Collection<String> names = settings.name().evaluate(invocation, this.beans);
			Entities refused = settings.allowEarlierReads() ? null : this.entities;
			return LockedCall.enter(invocation, locks.get(), names, settings.maxWait(), refused, this.context)
				.proceed();
		};
	}

	/** A bean that was registered as an object has passed no post-processor. */
	private KvLocks findLocks() {
		KvLocks locks = this.beans.getBean(KvLocks.class);
		this.context.observe(locks);
		return locks;
	}

	@Override
	protected boolean mayProtect(Method caller, Method called) {
		return settings(caller).name().mayInclude(settings(called).name());
	}

	@Override
	protected String remedyForSelfCall(Method called, String beanName) {
		return "If the caller holds another lock, list both names on the caller, as in "
				+ "@KvLocked(\"{'accounts/' + #from, 'accounts/' + #to}\"). If it holds the same lock or none, "
				+ "inject the bean into itself with @Lazy and call that reference, or move the method to another bean";
	}

	@Override
	protected void check(Object bean, Method method) {
		if (!settings(method).allowEarlierReads() && LockedCall.TRANSACTIONS) {
			LockedListeners.check(bean, method, this.beans);
		}
	}

	@Override
	protected void prepare(Method method, String beanName) {
		// The bean may wait for its work when it is destroyed, so the locks must outlive
		// it.
		for (String locks : this.beans.getBeanNamesForType(KvLocks.class, false, false)) {
			this.beans.registerDependentBean(locks, beanName);
		}
	}

	private Settings settings(Method method) {
		return this.methods.computeIfAbsent(method, (any) -> {
			Assert.isTrue(isBlocking(method), "the lock is released when it returns, so it must not be "
					+ "a suspending function, and must not return a future or a reactive type");
			KvLocked locked = requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, KvLocked.class));
			String wait = resolve(locked.maxWait());
			Assert.isTrue(!Durations.lacksUnit(wait), () -> "its 'maxWait' has no unit. Write '" + wait
					+ "ms' for milliseconds, which a plain number means to Spring, or '" + wait + "s' for seconds");
			Duration maxWait = DurationStyle.detectAndParse(wait);
			Assert.isTrue(!maxWait.isNegative(), "its 'maxWait' must not be negative");
			return new Settings(new LockName(resolve(locked.value()), method, this.entities), maxWait,
					locked.allowEarlierReads());
		});
	}

	private static boolean isBlocking(Method method) {
		Class<?> result = method.getReturnType();
		return !KotlinDetector.isSuspendingFunction(method)
				&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) == null && !isKotlinResult(result)
				&& Stream.of(Future.class, CompletionStage.class, Flow.Publisher.class)
					.noneMatch((type) -> type.isAssignableFrom(result));
	}

	/** Spring only knows these types if Reactor's bridge to coroutines is present. */
	private static boolean isKotlinResult(Class<?> type) {
		return KOTLIN_RESULTS.contains(type.getName())
				|| Stream.of(type.getInterfaces()).anyMatch(KvLockedBeanPostProcessor::isKotlinResult);
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		this.context.observe(bean);
		if (bean instanceof KvLocks locks) {
			new TransactionScope(locks, TransactionScope.MAX_WAIT, this.context).apply();
		}
		observeTransactionManager(bean);
		return super.postProcessBeforeInitialization(bean, beanName);
	}

	private void observeTransactionManager(Object bean) {
		if (this.transactionManagers != null) {
			this.transactionManagers.observe(bean);
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (this.transactionManagers != null) {
			this.transactionManagers.observeSingletons(this.beans);
		}
	}

	/**
	 * Moves the advice behind the advice that has an explicit order, so that a call that
	 * method security denies does not wait for the lock. It stays in front of the
	 * transaction, whichever order that has, and a second advice runs within it.
	 */
	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		// Unlike the method above, this one also sees the products of factory beans.
		this.entities.observe(bean);
		observeTransactionManager(bean);
		Object result = super.postProcessAfterInitialization(bean, beanName);
		PointcutAdvisor lock = (PointcutAdvisor) requireNonNull(this.advisor);
		if (result instanceof Advised proxy && proxy.indexOf(lock) == 0 && proxy.getAdvisorCount() > 1) {
			proxy.removeAdvisor(0);
			proxy.addAdvisor((int) Stream.of(proxy.getAdvisors()).takeWhile(this::precedesLock).count(), lock);
			if (LockedCall.TRANSACTIONS) {
				proxy.addAdvisor(
						new DefaultPointcutAdvisor(lock.getPointcut(), (MethodInterceptor) LockedCall::protectCommit));
			}
		}
		return result;
	}

	private boolean precedesLock(Advisor other) {
		return other instanceof Ordered ordered && ordered.getOrder() != LOWEST_PRECEDENCE
				&& !(LockedCall.TRANSACTIONS && Transactions.isTransactionAdvice(other));
	}

	private record Settings(LockName name, Duration maxWait, boolean allowEarlierReads) {
	}

}
