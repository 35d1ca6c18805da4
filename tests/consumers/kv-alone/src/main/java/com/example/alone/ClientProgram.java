package com.example.alone;

import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;

/** Writes to the server whose endpoint is the argument. */
public class ClientProgram {

	public static void main(String[] arguments) throws Exception {
		try (GrpcKvStore store = GrpcKvStore.builder(List.of(arguments)).build();
				KvClient client = KvClient.builder(store).build()) {
			client.put("key", "value");
		}
	}

}
