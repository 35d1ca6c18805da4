package dev.kvserver.spring.boot.server.internal.observation;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import io.micrometer.observation.docs.ObservationDocumentation;

import dev.kvserver.spring.boot.internal.support.ObservationKey;
import dev.kvserver.spring.boot.server.observation.DefaultKvServerObservationConvention;

/** The observations of the server, with the keys of the default convention. */
enum ServerObservations implements ObservationDocumentation {

	/** A call that the server has received. */
	SERVER_CALL {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvServerObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.SYSTEM, ObservationKey.SERVICE, ObservationKey.METHOD,
					ObservationKey.STATUS };
		}

	},

	/** The time that a write waits for the log. */
	LOG_WAIT {

		@Override
		public String getName() {
			return "kv.server.log.wait";
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.METHOD };
		}

	}

}
