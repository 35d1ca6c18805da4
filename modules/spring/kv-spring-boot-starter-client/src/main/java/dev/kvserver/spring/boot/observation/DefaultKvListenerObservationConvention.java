package dev.kvserver.spring.boot.observation;

import java.util.List;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.internal.support.ObservationKey;
import io.micrometer.common.KeyValues;

/**
 * Default convention: observations are named {@code kv.listener.calls}.
 */
public class DefaultKvListenerObservationConvention implements KvListenerObservationConvention {

	@Override
	public String getName() {
		return "kv.listener.calls";
	}

	@Override
	public String getContextualName(KvListenerObservationContext context) {
		return "listener " + context.getListenerName();
	}

	@Override
	public KeyValues getLowCardinalityKeyValues(KvListenerObservationContext context) {
		return KeyValues.of(ObservationKey.LISTENER.withValue(context.getListenerName()));
	}

	@Override
	public KeyValues getHighCardinalityKeyValues(KvListenerObservationContext context) {
		List<KvEvent> events = context.getEvents();
		return KeyValues.of(ObservationKey.EVENTS.withValue(Integer.toString(events.size())),
				ObservationKey.REVISION.withValue(Long.toString(events.get(events.size() - 1).revision())));
	}

}
