package dev.kvserver.spring.boot.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Convention for observations of waiting for a lock or a leadership. A bean of this type
 * replaces the default.
 */
public interface KvLockObservationConvention extends ObservationConvention<KvLockObservationContext> {

	@Override
	default boolean supportsContext(Observation.Context context) {
		return context instanceof KvLockObservationContext;
	}

}
