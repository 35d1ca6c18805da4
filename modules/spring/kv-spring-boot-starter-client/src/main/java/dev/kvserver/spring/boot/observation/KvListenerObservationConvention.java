package dev.kvserver.spring.boot.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Convention for observations of listener calls. A bean of this type replaces the
 * default.
 */
public interface KvListenerObservationConvention extends ObservationConvention<KvListenerObservationContext> {

	@Override
	default boolean supportsContext(Observation.Context context) {
		return context instanceof KvListenerObservationContext;
	}

}
