package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

/** Counts the values that the clients of the application could not decrypt. */
public final class EncryptionMeters implements MeterBinder {

	private final ObjectProvider<KvClient> clients;

	private volatile List<ValueEncryption> encryptions = List.of();

	public EncryptionMeters(ObjectProvider<KvClient> clients) {
		this.clients = clients;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		FunctionCounter.builder("kv.encryption.rejected", this, EncryptionMeters::rejected)
			.description("Reads of values that were forged, or encrypted with another secret")
			.register(registry);
	}

	/**
	 * Looks up the clients in advance, since the registry is also read at shutdown, when
	 * beans can no longer be looked up.
	 */
	@EventListener(ContextRefreshedEvent.class)
	void findClients() {
		this.encryptions = this.clients.stream().map((client) -> ClientInternals.of(client).encryption()).toList();
	}

	private double rejected() {
		return this.encryptions.stream().mapToLong(ValueEncryption::rejected).sum();
	}

}
