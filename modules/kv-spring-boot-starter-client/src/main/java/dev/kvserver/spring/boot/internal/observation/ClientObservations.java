package dev.kvserver.spring.boot.internal.observation;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import io.micrometer.observation.docs.ObservationDocumentation;

import dev.kvserver.spring.boot.internal.support.ObservationKey;
import dev.kvserver.spring.boot.observation.DefaultKvClientObservationConvention;
import dev.kvserver.spring.boot.observation.DefaultKvListenerObservationConvention;
import dev.kvserver.spring.boot.observation.DefaultKvLockObservationConvention;

/**
 * The observations of the client, with the keys of the default conventions. None of them
 * contains a key or a value of the store.
 */
enum ClientObservations implements ObservationDocumentation {

	/** A request of the client. */
	CLIENT_CALL {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvClientObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.SERVICE, ObservationKey.METHOD, ObservationKey.STATUS };
		}

		@Override
		public KeyName[] getHighCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.REVISION };
		}

	},

	/** Waiting for a lock or a leadership. */
	LOCK {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvLockObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.LOCK_TYPE, ObservationKey.LOCK_OUTCOME };
		}

	},

	/** A call of a listener. */
	LISTENER {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvListenerObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.LISTENER };
		}

		@Override
		public KeyName[] getHighCardinalityKeyNames() {
			return new KeyName[] { ObservationKey.REVISION, ObservationKey.EVENTS };
		}

	};

}
