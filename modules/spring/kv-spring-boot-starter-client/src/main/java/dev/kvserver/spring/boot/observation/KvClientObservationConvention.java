package dev.kvserver.spring.boot.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Convention for observations of client requests. A bean of this type replaces the
 * default.
 */
public interface KvClientObservationConvention extends ObservationConvention<KvClientObservationContext> {

	@Override
	default boolean supportsContext(Observation.Context context) {
		return context instanceof KvClientObservationContext;
	}

}
