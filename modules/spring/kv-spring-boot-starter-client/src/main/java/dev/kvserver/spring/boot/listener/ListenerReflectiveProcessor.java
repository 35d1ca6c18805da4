package dev.kvserver.spring.boot.listener;

import java.lang.reflect.Method;

import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.SimpleReflectiveProcessor;

/** Lets a native image call a listener method, and read its value from JSON. */
final class ListenerReflectiveProcessor extends SimpleReflectiveProcessor {

	@Override
	protected void registerMethodHint(ReflectionHints hints, Method method) {
		super.registerMethodHint(hints, method);
		if (method.getParameterCount() > 0) {
			new BindingReflectionHintsRegistrar().registerReflectionHints(hints, method.getGenericParameterTypes()[0]);
		}
	}

}
