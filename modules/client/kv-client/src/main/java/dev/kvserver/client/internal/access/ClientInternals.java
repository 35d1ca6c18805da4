package dev.kvserver.client.internal.access;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;

/** Gives the features and the other modules access to a client's internals. */
public final class ClientInternals {

	private ClientInternals() {
	}

	public static ClientParts of(KvClient client) {
		ClientParts parts = Accessor.PARTS.of(client);
		if (parts == null) {
			throw new IllegalArgumentException("The client is not initialized. Create it with KvClient.builder");
		}
		return parts;
	}

	/** Gives a builder a timer, which its client does not close. */
	public static KvClientBuilder withTimer(KvClientBuilder builder, KvTimer timer) {
		Accessor.TIMER.of(builder).accept(timer);
		return builder;
	}

}
