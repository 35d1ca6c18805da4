package dev.kvserver.spring.boot.internal.support;

import io.micrometer.common.docs.KeyName;

/** The keys of meters and spans. */
public enum ObservationKey implements KeyName {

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

	/** How the wait for a lock has ended, in lower case. */
	LOCK_OUTCOME("kv.lock.outcome"),

	/** The bean and method of the listener, or its class. */
	LISTENER("kv.listener"),

	/** The revision of a response, or of the last event of a listener. */
	REVISION("kv.revision"),

	/** The number of events. */
	EVENTS("kv.events");

	private final String key;

	ObservationKey(String key) {
		this.key = key;
	}

	@Override
	public String asString() {
		return this.key;
	}

}
