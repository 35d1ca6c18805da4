package dev.kvserver.spring.boot.lock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.support.LockTimeouts;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.CallableProcessingInterceptor;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.DeferredResultProcessingInterceptor;
import org.springframework.web.context.request.async.WebAsyncManager;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.AsyncHandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;

/**
 * An interceptor for Spring MVC that holds a lock while a request is handled. Use it if
 * an entity is loaded before any method that could be {@link KvLocked}, as by
 * {@code @ModelAttribute}, {@code @PathVariable} or Spring Data REST:
 *
 * <pre>
 * &#64;Bean
 * MappedInterceptor ownerLock(KvLocks locks) {
 *     HttpMethod[] reads = { HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS };
 *     return new MappedInterceptor(null, null, null, reads,
 *             new KvRequestLock(locks, "/owners/{ownerId}/**", "owners/{ownerId}", Long.class), null);
 * }
 * </pre>
 *
 * It locks each request that it receives and whose path matches, so the registration
 * selects the HTTP methods. A {@code WebMvcConfigurer} can also register it, but Spring
 * Data REST only uses {@code MappedInterceptor} beans. It must precede any interceptor
 * that loads entities.
 * <p>
 * The rules of {@link KvLocks#lock} apply, so a {@code @KvLocked} method enters a lock of
 * the same name again. If the lock is not free in time, the request fails with a
 * {@link KvLockTimeoutException}. If it is lost, the thread is not interrupted, but no
 * further transaction commits unless it is read-only, and the request fails with a
 * {@link KvLockLostException} unless its response was already sent.
 * <p>
 * <b>The lock is acquired after Spring Security's filters, but before
 * {@code @PreAuthorize}</b>, so a user whom only that annotation denies still takes it.
 * <b>It is held while the handler reads the request's body</b>, so a slow upload delays
 * the others, and while a {@code @ResponseBody} is written. It is released before the
 * view is rendered. After an exception, it is released when that has been handled, so
 * record a lost lock in a filter instead of an {@code @ExceptionHandler}.
 * <p>
 * An asynchronous handler would outlast the lock, so its request fails with an
 * {@link IllegalStateException}: before the handler runs if its signature shows it, and
 * otherwise when it returns.
 * <p>
 * This class is immutable and thread-safe.
 */
public final class KvRequestLock implements AsyncHandlerInterceptor {

	/** The attribute with each interceptor's dispatches, the innermost first. */
	private static final String DISPATCHES = KvRequestLock.class.getName() + ".DISPATCHES";

	private final KvLocks locks;

	private final RequestLockName name;

	private final Duration maxWait;

	/**
	 * Creates an interceptor whose requests wait for at most 30 seconds.
	 * <p>
	 * Each variable is converted to its type and back to text, so {@code /owners/07} and
	 * {@code /owners/7} take the same lock, whatever the handler calls its variable. For
	 * a segment that is not of that type, the handler's own mapping decides:
	 * <ul>
	 * <li>If the handler has the segment as a variable, such as {@code 7,8}, the request
	 * fails with a {@code TypeMismatchException}, which gives it the status 400.</li>
	 * <li>If the segment begins with a variable of that type and a separator, as in
	 * {@code /owners/{id}:archive} or {@code /owners/{id}.json}, that id is locked.</li>
	 * <li>Otherwise, the request takes no lock, which suits {@code /owners/new}.</li>
	 * </ul>
	 * A path such as {@code /owners/{idOrSlug}} needs the type {@code String}. Each text
	 * then has its own lock, even if the database finds the same row for two of them.
	 * @param locks the {@code KvLocks} bean
	 * @param pattern a {@code PathPattern} for the path within the application, such as
	 * {@code /owners/{ownerId}/**}; its case is ignored
	 * @param name the name of the lock, with variables of the pattern in braces, such as
	 * {@code owners/{ownerId}}; not empty
	 * @param types the type of each variable in the name, in that order, such as
	 * {@code Long}, {@code UUID} or {@code String}
	 * @throws IllegalArgumentException if the pattern is malformed or lacks a variable of
	 * the name, or if a type is missing or is not a simple value
	 */
	public KvRequestLock(KvLocks locks, String pattern, String name, Class<?>... types) {
		this(locks, new RequestLockName(pattern, name, types), Duration.ofSeconds(30));
	}

	private KvRequestLock(KvLocks locks, RequestLockName name, Duration maxWait) {
		Assert.notNull(locks, "'locks' must not be null");
		this.locks = locks;
		this.name = name;
		this.maxWait = maxWait;
	}

	/**
	 * Returns an interceptor like this one, with another limit for the wait.
	 * @param maxWait how long a request waits for its lock, not negative; 0 for no wait
	 * @return the new interceptor
	 * @throws IllegalArgumentException if the time is negative
	 */
	public KvRequestLock withMaxWait(Duration maxWait) {
		Assert.isTrue(!maxWait.isNegative(), "'maxWait' must not be negative");
		return new KvRequestLock(this.locks, this.name, maxWait);
	}

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		// The error page for a timeout must not wait for the same lock.
		String name = (request.getDispatcherType() != DispatcherType.ERROR) ? this.name.of(request) : null;
		Dispatch dispatch = new Dispatch(handler);
		if (name != null) {
			if (handler instanceof HandlerMethod method && AsyncHandlers.isAsync(method)) {
				throw asynchronous(name, handler);
			}
			WebAsyncManager async = WebAsyncUtils.getAsyncManager(request);
			async.registerCallableInterceptors(dispatch);
			async.registerDeferredResultInterceptors(dispatch);
			acquire(name);
			dispatch.held = name;
		}
		dispatches(request).push(dispatch);
		return true;
	}

	@Override
	public void postHandle(HttpServletRequest request, HttpServletResponse response, Object handler,
			@Nullable ModelAndView view) {
		Dispatch dispatch = dispatches(request).element();
		if (request.isAsyncStarted()) {
			dispatch.refuseIfHeld();
		}
		String lost = dispatch.release();
		if (lost != null && !response.isCommitted()) {
			throw new KvLockLostException(lost, null);
		}
	}

	@Override
	public void afterCompletion(HttpServletRequest request, HttpServletResponse response, Object handler,
			@Nullable Exception failure) {
		dispatches(request).pop().release();
	}

	@Override
	public void afterConcurrentHandlingStarted(HttpServletRequest request, HttpServletResponse response,
			Object handler) {
		dispatches(request).pop().release();
	}

	private void acquire(String name) {
		Lock lock = this.locks.lock(name);
		try {
			if (!lock.tryLock(TimeUnit.NANOSECONDS.convert(this.maxWait), TimeUnit.NANOSECONDS)) {
				throw LockTimeouts.report(this.locks, name, this.maxWait, KvLockTimeoutException::new);
			}
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ConcurrentModificationException ex) {
			throw new KvLockLostException(name, null);
		}
	}

	private static IllegalStateException asynchronous(String name, Object handler) {
		return new IllegalStateException("The lock " + Text.quote(name) + " cannot protect " + handler
				+ ", which is asynchronous. Let it return its result, or exclude its path from the KvRequestLock "
				+ "and use KvLocks.acquireAsync");
	}

	/** A forward or an include passes the interceptors again, within the first pass. */
	@SuppressWarnings("unchecked")
	private Deque<Dispatch> dispatches(HttpServletRequest request) {
		Map<KvRequestLock, Deque<Dispatch>> all = (Map<KvRequestLock, Deque<Dispatch>>) request
			.getAttribute(DISPATCHES);
		if (all == null) {
			all = new HashMap<>();
			request.setAttribute(DISPATCHES, all);
		}
		return all.computeIfAbsent(this, (any) -> new ArrayDeque<>());
	}

	/** One pass of a request through the interceptor. Only its thread uses it. */
	private final class Dispatch implements CallableProcessingInterceptor, DeferredResultProcessingInterceptor {

		private final Object handler;

		/** The name of the lock, for as long as it is held. */
		private @Nullable String held;

		Dispatch(Object handler) {
			this.handler = handler;
		}

		/** Returns the name of the lock if it was lost. */
		@Nullable String release() {
			String name = this.held;
			this.held = null;
			try {
				if (name != null) {
					KvRequestLock.this.locks.lock(name).unlock();
				}
				return null;
			}
			catch (ConcurrentModificationException ex) {
				return name;
			}
		}

		void refuseIfHeld() {
			if (this.held != null) {
				throw asynchronous(this.held, this.handler);
			}
		}

		@Override
		public <T> void beforeConcurrentHandling(NativeWebRequest request, Callable<T> task) {
			refuseIfHeld();
		}

		@Override
		public <T> void beforeConcurrentHandling(NativeWebRequest request, DeferredResult<T> result) {
			refuseIfHeld();
		}

	}

}
