package dev.kvserver.spring.boot.autoconfigure.observation;

import java.util.List;

import dev.kvserver.client.KvEvent;
import dev.kvserver.spring.boot.autoconfigure.observation.ClientObservations.HighCardinalityKey;
import dev.kvserver.spring.boot.autoconfigure.observation.ClientObservations.LowCardinalityKey;
import io.micrometer.common.KeyValues;

/**
 * Default convention: observations are named {@code kv.listener.calls}, and have the keys
 * of {@link ClientObservations#LISTENER}.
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
		return KeyValues.of(LowCardinalityKey.LISTENER.withValue(context.getListenerName()));
	}

	@Override
	public KeyValues getHighCardinalityKeyValues(KvListenerObservationContext context) {
		List<KvEvent> events = context.getEvents();
		return KeyValues.of(HighCardinalityKey.EVENTS.withValue(Integer.toString(events.size())),
				HighCardinalityKey.REVISION.withValue(Long.toString(events.get(events.size() - 1).revision())));
	}

}
