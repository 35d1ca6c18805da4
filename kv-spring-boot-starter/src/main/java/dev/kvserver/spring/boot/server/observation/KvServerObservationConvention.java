package dev.kvserver.spring.boot.server.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Convention for observations of calls on the client port. A bean of this type replaces
 * the default.
 */
public interface KvServerObservationConvention extends ObservationConvention<KvServerObservationContext> {

	@Override
	default boolean supportsContext(Observation.Context context) {
		return context instanceof KvServerObservationContext;
	}

}
