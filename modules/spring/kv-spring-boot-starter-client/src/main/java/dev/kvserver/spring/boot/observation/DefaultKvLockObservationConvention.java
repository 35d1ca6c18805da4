package dev.kvserver.spring.boot.observation;

import java.util.Locale;

import io.micrometer.common.KeyValues;

import dev.kvserver.spring.boot.internal.support.ObservationKey;

/**
 * Default convention: observations are named {@code kv.lock.acquire}.
 */
public class DefaultKvLockObservationConvention implements KvLockObservationConvention {

	@Override
	public String getName() {
		return "kv.lock.acquire";
	}

	@Override
	public String getContextualName(KvLockObservationContext context) {
		return "acquire " + type(context);
	}

	@Override
	public KeyValues getLowCardinalityKeyValues(KvLockObservationContext context) {
		return KeyValues.of(ObservationKey.LOCK_TYPE.withValue(type(context)),
				ObservationKey.LOCK_OUTCOME.withValue(context.getOutcome().name().toLowerCase(Locale.ROOT)));
	}

	private static String type(KvLockObservationContext context) {
		return context.isLeadership() ? "leadership" : "lock";
	}

}
