package dev.kvserver.spring.session;

import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the contract on the server at the address in {@code kv.endpoint}. */
@EnabledIfSystemProperty(named = "kv.endpoint", matches = ".+")
@Tag("spring")
class EtcdSessionTests extends KvSessionContract {

	@AutoClose
	private final GrpcKvStore store = GrpcKvStore.builder(List.of(System.getProperty("kv.endpoint"))).build();

	@AutoClose
	private final KvClient client = KvClient.builder(this.store)
		.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
		.build();

	@Override
	KvClient client() {
		return this.client;
	}

}
