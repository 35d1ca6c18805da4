package dev.kvserver.spring.boot.internal.actuator;

import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.internal.lock.LockContext;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;

/** Counts the refused locks, which nobody else may notice if they are a listener's. */
public final class RefusalMeters implements MeterBinder {

	private final ObjectProvider<KvLockedBeanPostProcessor> locks;

	public RefusalMeters(ObjectProvider<KvLockedBeanPostProcessor> locks) {
		this.locks = locks;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.locks
			.ifAvailable((known) -> FunctionCounter.builder("kv.lock.refused", known.context(), LockContext::refusals)
				.description("Locks that were refused because their thread may have read before them")
				.register(registry));
	}

}
