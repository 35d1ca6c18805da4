package dev.kvserver.spring.boot.autoconfigure.observation;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import io.micrometer.observation.docs.ObservationDocumentation;

/**
 * The observations of the server and the client, with the keys of the default
 * conventions. None of them contains a key or a value of the store.
 */
public enum ClientObservations implements ObservationDocumentation {

	/** A call that the server has received. */
	SERVER_CALL {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvServerObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { LowCardinalityKey.SYSTEM, LowCardinalityKey.SERVICE, LowCardinalityKey.METHOD,
					LowCardinalityKey.STATUS };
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
			return new KeyName[] { LowCardinalityKey.METHOD };
		}

	},

	/** A request of the client. */
	CLIENT_CALL {

		@Override
		public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
			return DefaultKvClientObservationConvention.class;
		}

		@Override
		public KeyName[] getLowCardinalityKeyNames() {
			return new KeyName[] { LowCardinalityKey.SERVICE, LowCardinalityKey.METHOD, LowCardinalityKey.STATUS };
		}

		@Override
		public KeyName[] getHighCardinalityKeyNames() {
			return new KeyName[] { HighCardinalityKey.REVISION };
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
			return new KeyName[] { LowCardinalityKey.LOCK_TYPE, LowCardinalityKey.LOCK_OUTCOME };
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
			return new KeyName[] { LowCardinalityKey.LISTENER };
		}

		@Override
		public KeyName[] getHighCardinalityKeyNames() {
			return new KeyName[] { HighCardinalityKey.REVISION, HighCardinalityKey.EVENTS };
		}

	};

	/** The keys of meters and spans. */
	public enum LowCardinalityKey implements KeyName {

		/** Always {@code grpc}. */
		SYSTEM("rpc.system"),

		/** The service, such as {@code etcdserverpb.KV}. */
		SERVICE("rpc.service"),

		/** The method, such as {@code Put}. */
		METHOD("rpc.method"),

		/** The name of the status code; {@code none} until the call has ended. */
		STATUS("rpc.grpc.status_code"),

		/** Either {@code lock} or {@code leadership}. */
		LOCK_TYPE("kv.lock.type"),

		/** A {@link KvLockObservationContext.Outcome} in lower case. */
		LOCK_OUTCOME("kv.lock.outcome"),

		/** The bean and method of the listener, or its class. */
		LISTENER("kv.listener");

		private final String key;

		LowCardinalityKey(String key) {
			this.key = key;
		}

		@Override
		public String asString() {
			return this.key;
		}

	}

	/** The keys that only spans have. */
	public enum HighCardinalityKey implements KeyName {

		/** The revision of a response, or of the last event of a listener. */
		REVISION("kv.revision"),

		/** The number of events. */
		EVENTS("kv.events");

		private final String key;

		HighCardinalityKey(String key) {
			this.key = key;
		}

		@Override
		public String asString() {
			return this.key;
		}

	}

}
