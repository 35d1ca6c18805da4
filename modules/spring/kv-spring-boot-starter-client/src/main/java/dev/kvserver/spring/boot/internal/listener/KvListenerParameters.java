package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * The parameters of a listener method.
 *
 * @param form which parameters it has
 * @param value the type of the value, {@code null} if it only has events
 */
record KvListenerParameters(Form form, @Nullable Type value) {

	/** Returns the parameters, or {@code null} if they are not supported. */
	static @Nullable KvListenerParameters of(Method method, Class<?> beanType) {
		// The last parameter of a suspending function is its continuation.
		int count = method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
		if (Modifier.isStatic(method.getModifiers()) || count < 1 || count > 2) {
			return null;
		}
		ResolvableType first = ResolvableType.forMethodParameter(method, 0, beanType);
		boolean list = first.resolve() == List.class && first.getGeneric(0).resolve() == KvEvent.class;
		boolean event = first.resolve() == KvEvent.class;
		if (list || event) {
			return (count == 1) ? new KvListenerParameters(list ? Form.EVENTS : Form.EVENT, null) : null;
		}
		Type value = ListenerSignature.valueType(method, beanType);
		if (count == 1) {
			return new KvListenerParameters(Form.VALUE, value);
		}
		boolean secondIsEvent = ResolvableType.forMethodParameter(method, 1, beanType).resolve() == KvEvent.class;
		return secondIsEvent ? new KvListenerParameters(Form.VALUE_AND_EVENT, value) : null;
	}

	/** Returns the arguments for a call. The value of a delete event is {@code null}. */
	@Nullable Object[] arguments(KvEvent received, KvValueConverter converter) {
		if (this.value == null) {
			return new Object[] { received };
		}
		Object converted = received.isDelete() ? null : converter.convert(received.value(), this.value);
		return (this.form == Form.VALUE_AND_EVENT) ? new @Nullable Object[] { converted, received }
				: new @Nullable Object[] { converted };
	}

	enum Form {

		EVENT, EVENTS, VALUE, VALUE_AND_EVENT

	}

}
