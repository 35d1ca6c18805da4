package dev.kvserver.spring.boot.listener;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.BooleanSupplier;

import dev.kvserver.client.KvEvent;
import dev.kvserver.client.KvWatchListener;
import dev.kvserver.client.KvWatchRequest;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A bean method that is annotated with {@link KvListener}.
 */
final class KvListenerMethod {

	private static final Log logger = LogFactory.getLog(KvListenerMethod.class);

	private final Object bean;

	private final Method method;

	private final KvListenerParameters parameters;

	private final KvWatchRequest request;

	private final String name;

	/**
	 * Validates the method.
	 * @param bean the bean
	 * @param beanName its name
	 * @param method the method, which can be called on the bean
	 * @param request what to watch
	 * @throws IllegalStateException if the parameters of the method are not supported, or
	 * not for deletions
	 */
	KvListenerMethod(Object bean, String beanName, Method method, KvWatchRequest request) {
		this.bean = bean;
		this.method = method;
		this.request = request;
		this.name = "@KvListener method '" + method.toGenericString() + "' of bean '" + beanName + "'";
		KvListenerParameters found = KvListenerParameters.of(method, bean.getClass());
		if (found == null) {
			throw new IllegalStateException(
					this.name + " cannot be called: it must not be static, and take one KvEvent, "
							+ "one List<KvEvent>, or a value, optionally followed by a KvEvent");
		}
		if (request.withDeletes() && found.value() instanceof Class<?> type && type.isPrimitive()) {
			throw new IllegalStateException(this.name + " cannot be called for deletions, which have no value: use "
					+ ClassUtils.resolvePrimitiveIfNecessary(type).getSimpleName() + " instead of " + type
					+ ", or only the type PUT");
		}
		this.parameters = found;
		ReflectionUtils.makeAccessible(method);
	}

	/** Description for messages. */
	String name() {
		return this.name;
	}

	KvWatchRequest request() {
		return this.request;
	}

	/**
	 * Returns the listener for a watch.
	 * @param running checked before each call of the method, also between events that
	 * were received together
	 * @param converter converts values
	 * @return the listener
	 * @throws IllegalStateException if the converter does not support the type of the
	 * value
	 */
	KvWatchListener listener(BooleanSupplier running, KvValueConverter converter) {
		Type type = this.parameters.value();
		if (type != null && !converter.supports(type)) {
			throw new IllegalStateException(this.name + " cannot be called: values cannot be converted to "
					+ type.getTypeName() + ". Types that are not simple need a JsonMapper, or a KvValueConverter");
		}
		return new WatchListener(running, converter);
	}

	private void invoke(List<KvEvent> events, @Nullable Object... arguments) {
		try {
			this.method.invoke(this.bean, arguments);
		}
		catch (InvocationTargetException ex) {
			logger.error(this.name + " has failed with " + describe(events), ex.getTargetException());
		}
		catch (IllegalAccessException ex) {
			logger.error(this.name + " cannot be called", ex);
		}
	}

	/** Returns keys and revisions, but no values, which may be secret. */
	private static String describe(List<KvEvent> events) {
		KvEvent first = events.get(0);
		return first.type() + " of '" + first.keyText() + "' at revision " + first.revision()
				+ ((events.size() > 1) ? " and " + (events.size() - 1) + " more" : "");
	}

	/** Calls the method for the events of a watch. */
	private final class WatchListener implements KvWatchListener {

		private final BooleanSupplier running;

		private final KvValueConverter converter;

		WatchListener(BooleanSupplier running, KvValueConverter converter) {
			this.running = running;
			this.converter = converter;
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			if (KvListenerMethod.this.parameters.form() != KvListenerParameters.Form.EVENTS) {
				events.forEach(this::deliver);
			}
			else if (this.running.getAsBoolean()) {
				invoke(events, events);
			}
		}

		private void deliver(KvEvent event) {
			if (!this.running.getAsBoolean()) {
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
				return;
			}
			invoke(List.of(event), arguments);
		}

		@Override
		public long onCompacted(long compactRevision) {
			logger
				.warn(KvListenerMethod.this.name + " has missed events that the server no longer has, and continues at "
						+ "revision " + compactRevision + (KvListenerMethod.this.request.withInitialValues()
								? " after the current values were delivered" : ""));
			return compactRevision;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			logger.error(KvListenerMethod.this.name + " is no longer called, since the server has rejected the watch",
					cause);
		}

	}

}
