package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.ClassUtils;

/**
 * A bean method that is annotated with {@link KvListener}.
 */
final class KvListenerMethod {

	private static final Log logger = LogFactory.getLog(KvListenerMethod.class);

	private final ListenerInvoker invoker;

	private final KvListenerParameters parameters;

	private final KvWatchRequest request;

	private final boolean encrypted;

	private final @Nullable LeaderOnly leaderOnly;

	private final String name;

	/**
	 * Validates the method.
	 * @param bean the bean
	 * @param beanName its name
	 * @param method the method, which can be called on the bean
	 * @param request what to watch
	 * @param encrypted whether the values are encrypted
	 * @param leaderOnly {@code null} if the method runs in every instance
	 * @throws IllegalStateException if the method's parameters are not supported, or if
	 * it would receive deletions with a primitive value parameter
	 */
	KvListenerMethod(Object bean, String beanName, Method method, KvWatchRequest request, boolean encrypted,
			@Nullable LeaderOnly leaderOnly) {
		this.invoker = new ListenerInvoker(bean, beanName, method);
		this.request = request;
		this.encrypted = encrypted;
		this.leaderOnly = leaderOnly;
		this.name = this.invoker.name();
		KvListenerParameters found = KvListenerParameters.of(method, AopProxyUtils.ultimateTargetClass(bean));
		if (found == null) {
			throw new IllegalStateException(
					this.name + " cannot be called: it must not be static, and take one KvEvent, "
							+ "one List<KvEvent>, or a value, optionally followed by a KvEvent");
		}
		if (request.includesDeletes() && found.value() instanceof Class<?> type && type.isPrimitive()) {
			throw new IllegalStateException(this.name + " cannot be called for deletions, which have no value: use "
					+ ClassUtils.resolvePrimitiveIfNecessary(type).getSimpleName() + " instead of " + type
					+ ", or only the type PUT");
		}
		this.parameters = found;
	}

	ListenerInvoker invoker() {
		return this.invoker;
	}

	KvWatchRequest request() {
		return this.request;
	}

	boolean isEncrypted() {
		return this.encrypted;
	}

	@Nullable LeaderOnly leaderOnly() {
		return this.leaderOnly;
	}

	/** Whether one call of the method receives several events. */
	boolean takesLists() {
		return this.parameters.form() == KvListenerParameters.Form.EVENTS;
	}

	/**
	 * Checks the type of the method's value.
	 * @throws IllegalStateException if the converter does not support it
	 */
	void requireSupportBy(KvValueConverter converter) {
		Type type = this.parameters.value();
		if (type != null && !converter.supports(type)) {
			throw new IllegalStateException(this.name + " cannot be called: values cannot be converted to "
					+ type.getTypeName() + ". Types that are not simple need a JsonMapper, or a KvValueConverter");
		}
	}

	/**
	 * Returns the listener for a watch.
	 * @param stopped when it is done, the method is not called again, not even for events
	 * that were received together, and a subscription to its result is cancelled
	 * @param converter converts values
	 * @param tracer creates a span for each call of the method, {@code null} for none
	 * @param events publishes that deletions were missed
	 * @return the listener
	 */
	KvWatchListener listener(CompletableFuture<?> stopped, KvValueConverter converter, @Nullable KvTracer tracer,
			ApplicationEventPublisher events) {
		return new WatchListener(stopped, converter, tracer, events);
	}

	/** Returns keys and revisions, but no values, which may be secret. */
	private static String describe(List<KvEvent> events) {
		KvEvent first = events.get(0);
		return first.type() + " of " + Text.quote(first.key()) + " at revision " + first.revision()
				+ ((events.size() > 1) ? " and " + (events.size() - 1) + " more" : "");
	}

	/**
	 * What {@code @KvLeaderOnly} declares for a listener.
	 *
	 * @param role the role whose leader calls the method
	 * @param name the name of the listener's position
	 */
	record LeaderOnly(String role, String name) {
	}

	/** Calls the method for the events of a watch. */
	private final class WatchListener implements KvWatchListener {

		private final CompletableFuture<?> stopped;

		private final KvValueConverter converter;

		private final @Nullable KvTracer tracer;

		private final ApplicationEventPublisher events;

		WatchListener(CompletableFuture<?> stopped, KvValueConverter converter, @Nullable KvTracer tracer,
				ApplicationEventPublisher events) {
			this.stopped = stopped;
			this.converter = converter;
			this.tracer = tracer;
			this.events = events;
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			if (!takesLists()) {
				events.forEach(this::deliver);
			}
			else if (!this.stopped.isDone()) {
				invoke(events, events);
			}
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		private void deliver(KvEvent event) {
			if (this.stopped.isDone()) {
				return;
			}
			@Nullable Object[] arguments;
			try {
				arguments = KvListenerMethod.this.parameters.arguments(event, this.converter);
			}
			catch (RuntimeException ex) {
				logger.error(KvListenerMethod.this.name + " is not called for " + describe(List.of(event))
						+ ", since the value cannot be converted: " + ex.getClass().getName());
				// The message may contain the value.
				logger.debug("Failed to convert the value", ex);
				KvListenerMethod.this.invoker.skip(this.tracer, event,
						new IllegalArgumentException("The value cannot be converted"));
				return;
			}
			invoke(List.of(event), arguments);
		}

		/**
		 * Waits for the result, so that events are processed in order, and later events
		 * wait on the server.
		 */
		private void invoke(List<KvEvent> events, @Nullable Object... arguments) {
			Throwable failure = KvListenerMethod.this.invoker.invoke(this.tracer, events, this.stopped, arguments);
			if (failure != null) {
				logger.error(KvListenerMethod.this.name + " has failed with " + describe(events), failure);
			}
		}

		@Override
		public long onCompacted(long compactRevision) {
			KvWatchRequest watched = KvListenerMethod.this.request;
			// A leader cannot know which keys its predecessors have seen.
			boolean knowsKeys = watched.includesInitialValues() && leaderOnly() == null;
			if (watched.includesDeletes() && !knowsKeys && !this.stopped.isDone()) {
				this.events.publishEvent(KvDeletionsMissedEvent.of(invoker().id(), compactRevision));
			}
			return compactRevision;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			KvListenerMethod.this.invoker.runsWhile(() -> false);
			logger.error(KvListenerMethod.this.name + " is no longer called, since the server has rejected the watch",
					cause);
		}

	}

}
