package dev.kvserver.spring.cache.internal.call;

import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;

import reactor.core.publisher.Mono;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Refuses cache operations within reactive transactions. Only a subscriber knows its
 * transaction, and Spring uses the cache before there is one, so a cache cannot follow
 * such a transaction. Only loaded if Reactor and {@code spring-tx} are on the class path.
 */
public final class ReactiveTransactions {

	private ReactiveTransactions() {
	}

	/**
	 * Returns a publisher that fails if it is subscribed within a transaction. Any other
	 * result of an annotated method is returned as it is.
	 */
	public static Object refuseWithin(Object result, Method method) {
		ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
		if (adapter == null || result instanceof CompletionStage) {
			return result;
		}
		Mono<Void> check = TransactionSynchronizationManager.forCurrentTransaction()
			.onErrorComplete(NoTransactionException.class)
			.filter((manager) -> manager.isActualTransactionActive() && manager.isSynchronizationActive())
			.flatMap((manager) -> Mono.error(refusal(method)));
		return adapter.fromPublisher(adapter.isMultiValue() ? check.thenMany(adapter.toPublisher(result))
				: check.then(Mono.from(adapter.toPublisher(result))));
	}

	private static IllegalStateException refusal(Method method) {
		return new IllegalStateException("The method " + ClassUtils.getQualifiedMethodName(method)
				+ " uses a cache within a reactive transaction, so the cache could keep a value that is replaced or "
				+ "rolled back. That includes a read-only transaction, which can read a row that has been replaced "
				+ "since it began. Call it before or after the transaction, or move its cache annotations to a method "
				+ "that calls the transactional one");
	}

}
