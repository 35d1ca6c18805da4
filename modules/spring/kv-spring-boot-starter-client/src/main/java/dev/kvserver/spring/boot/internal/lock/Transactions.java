package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.spring.boot.internal.support.InternalSynchronization;
import dev.kvserver.spring.boot.internal.support.TransactionManagers;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

/** Ties locks to Spring's transactions. Needs {@code spring-tx}, which is optional. */
final class Transactions {

	private static final Log logger = LogFactory.getLog(Transactions.class);

	/**
	 * How many {@link KeptLocks} the thread's transactions have, including suspended
	 * ones.
	 */
	private static final ThreadLocal<@Nullable Integer> kept = new ThreadLocal<>();

	/**
	 * The thread's transactions, the outermost first. Spring only tells about the
	 * innermost one, and not even about that one while it is suspended.
	 */
	private static final ThreadLocal<List<Begun>> begun = ThreadLocal.withInitial(ArrayList::new);

	private Transactions() {
	}

	/** Returns a finder that ties each manager to the locks of a context. */
	static TransactionManagers managersFor(LockContext context) {
		TransactionManagers managers = new TransactionManagers();
		managers.listen((manager) -> (manager instanceof AbstractPlatformTransactionManager)
				? new Listener(manager, context) : null);
		return managers;
	}

	static boolean isTransactionAdvice(Advisor advisor) {
		return advisor.getAdvice() instanceof TransactionInterceptor;
	}

	static boolean isActive() {
		return TransactionSynchronizationManager.isActualTransactionActive()
				&& TransactionSynchronizationManager.isSynchronizationActive();
	}

	/**
	 * Returns the name of the thread's outermost transaction, even if it is suspended.
	 * That of a test does not count, and one that has ended only counts if all have.
	 * @return empty if it has no name, or {@code null} without a transaction
	 */
	static @Nullable String name() {
		if (begun().isEmpty()) {
			// Its manager may not be a bean.
			return TransactionSynchronizationManager.isActualTransactionActive()
					? requireNonNullElse(TransactionSynchronizationManager.getCurrentTransactionName(), "") : null;
		}
		List<Begun> own = ofApplication();
		if (own.isEmpty()) {
			return isActive() ? TestTransactions.joined() : null;
		}
		Begun outermost = own.stream().filter((each) -> !each.hasEnded()).findFirst().orElse(own.getFirst());
		return outermost.transaction().getTransactionName();
	}

	/** Whether the thread runs the listeners of a transaction that has ended. */
	static boolean isAfterCompletion() {
		List<Begun> all = begun();
		return !all.isEmpty() && all.getLast().hasEnded();
	}

	/** Like {@link #isAfterCompletion()}, without an outer transaction that goes on. */
	static boolean haveAllEnded() {
		return isAfterCompletion() && ofApplication().stream().allMatch(Begun::hasEnded);
	}

	/**
	 * Whether the thread's connections may return to their pool. Spring only resets the
	 * settings of a connection after the listeners, and only if the thread still has it.
	 */
	static boolean needNoConnection() {
		if (isAfterCompletion()) {
			return begun().stream().noneMatch(Begun::hasConnectionSettings);
		}
		return !TransactionSynchronizationManager.isActualTransactionActive();
	}

	static boolean hasSeveralManagers() {
		return ofApplication().stream().map(Begun::manager).distinct().count() > 1;
	}

	private static List<Begun> ofApplication() {
		return begun().stream().filter((each) -> !each.isOfTest()).toList();
	}

	private static List<Begun> begun() {
		List<Begun> all = begun.get();
		// Some failures of a commit are not reported to the listeners.
		all.removeIf((each) -> each.transaction().isCompleted());
		return all;
	}

	static boolean keepsLocks() {
		return kept.get() != null;
	}

	/** Whether a call is going to suspend the thread's transaction. */
	static boolean isSuspendedBy(MethodInvocation call) {
		return isActive() && switch (propagation(call)) {
			case REQUIRES_NEW, NOT_SUPPORTED -> true;
			default -> false;
		};
	}

	/** Whether all transactions of the thread have ended, and a call begins a new one. */
	static boolean areFollowedBy(MethodInvocation call) {
		return haveAllEnded() && propagation(call) == Propagation.REQUIRES_NEW;
	}

	private static Propagation propagation(MethodInvocation call) {
		return propagation(((ProxyMethodInvocation) call).getProxy(), call.getMethod(),
				AopUtils.getTargetClass(requireNonNull(call.getThis())));
	}

	/** A method that is not transactional behaves like one with {@code SUPPORTS}. */
	static Propagation propagation(Object bean, Method method, Class<?> type) {
		for (Advisor advisor : (bean instanceof Advised proxy) ? proxy.getAdvisors() : new Advisor[0]) {
			TransactionAttributeSource source = (advisor.getAdvice() instanceof TransactionInterceptor advice)
					? advice.getTransactionAttributeSource() : null;
			TransactionDefinition own = (source != null) ? source.getTransactionAttribute(method, type) : null;
			if (own != null) {
				return Stream.of(Propagation.values())
					.filter((each) -> each.value() == own.getPropagationBehavior())
					.findFirst()
					.orElseThrow();
			}
		}
		return Propagation.SUPPORTS;
	}

	/**
	 * Keeps locks until the thread's transaction has ended, and prevents its commit if
	 * one of them is lost. Does nothing without a transaction, or in that of a test.
	 * @param entries enters the locks once more
	 */
	static void keepUntilCompletion(Supplier<LockEntries> entries) {
		List<Begun> all = begun();
		if (isActive() && (all.isEmpty() || !all.getLast().isOfTest())) {
			TransactionSynchronizationManager.registerSynchronization(new KeptLocks(entries.get()));
			Integer count = kept.get();
			kept.set((count != null) ? count + 1 : 1);
		}
	}

	private record Begun(TransactionManager manager, TransactionExecution transaction, boolean withinTest,
			boolean hasConnectionSettings, End end) {

		boolean isOfTest() {
			return !this.withinTest && TestTransactions.isActive();
		}

		boolean hasEnded() {
			return this.end.reached;
		}

	}

	/**
	 * A manager only reports the end to its listeners after the application's have run.
	 */
	private static final class End implements InternalSynchronization {

		private boolean reached;

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void afterCommit() {
			this.reached = true;
		}

		@Override
		public void afterCompletion(int status) {
			this.reached = true;
		}

	}

	private record KeptLocks(LockEntries entries) implements InternalSynchronization {

		@Override
		public void beforeCommit(boolean readOnly) {
			String lost = this.entries.lost();
			if (lost != null) {
				throw new KvLockLostException(lost, null);
			}
		}

		@Override
		public void afterCompletion(int status) {
			Integer count = kept.get();
			kept.set((count != null && count > 1) ? count - 1 : null);
			String lost = this.entries.leave();
			if (lost != null && status != STATUS_ROLLED_BACK) {
				logger.warn("The lock " + Text.quote(lost) + " was lost while its transaction was being committed");
			}
		}

	}

	private static final class Listener implements TransactionExecutionListener {

		private final TransactionManager manager;

		private final LockContext context;

		Listener(TransactionManager manager, LockContext context) {
			this.manager = manager;
			this.context = context;
		}

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure != null) {
				return;
			}
			// A transaction without synchronization, such as Kafka's, only matters if it
			// hides another one.
			if (isActive() || !ofApplication().isEmpty()) {
				End end = new End();
				if (isActive() && transaction.isNewTransaction()) {
					TransactionSynchronizationManager.registerSynchronization(end);
				}
				boolean settings = transaction.isReadOnly()
						|| TransactionSynchronizationManager.getCurrentTransactionIsolationLevel() != null;
				begun().add(new Begun(this.manager, transaction, TestTransactions.isActive(), settings, end));
			}
			this.context.afterEntityManagerOpened();
		}

		@Override
		public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
			forget(transaction);
		}

		@Override
		public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
			forget(transaction);
		}

		private static void forget(TransactionExecution transaction) {
			begun().removeIf((each) -> each.transaction().equals(transaction));
		}

		/**
		 * Checks the kept locks again, since no synchronization can make sure that it
		 * runs after all others, and then the other locks of the thread.
		 */
		@Override
		public void beforeCommit(TransactionExecution transaction) {
			if (keepsLocks() && transaction.isNewTransaction() && isActive()) {
				for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
					if (each instanceof KeptLocks locks) {
						locks.beforeCommit(transaction.isReadOnly());
					}
				}
			}
			if (transaction.isNewTransaction() && !transaction.isReadOnly()) {
				this.context.requireNoLoss();
			}
		}

	}

}
