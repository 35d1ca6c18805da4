package dev.kvserver.spring.cache;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import dev.kvserver.spring.cache.internal.transaction.CacheTransactions;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/**
 * Tells the caches when a request begins and ends, since it keeps cached objects across
 * transactions. With JPA's {@code open-in-view}, a loader can also get an entity that the
 * request has read long before, like a row of an old snapshot.
 */
final class CacheRequestFilter implements Filter, Ordered {

	private final Supplier<List<CacheTransactions>> transactions;

	private final boolean openInView;

	CacheRequestFilter(ObjectProvider<KvCacheManager> managers, boolean openInView) {
		this.openInView = openInView;
		this.transactions = SingletonSupplier
			.of(() -> managers.stream().map(KvCacheManager::transactions).filter(Objects::nonNull).toList());
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		List<Runnable> ends = this.transactions.get()
			.stream()
			.map((each) -> each.beginRequest(this.openInView))
			.toList();
		try {
			chain.doFilter(request, response);
		}
		finally {
			ends.forEach(Runnable::run);
		}
	}

}
