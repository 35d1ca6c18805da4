package com.example.controlplane;

import dev.kvserver.server.extension.KvAuthenticator;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

@Component
class AgentAuthenticator implements KvAuthenticator {

	private static final Metadata.Key<String> HEADER = Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER);

	private final ApiKeys apiKeys;

	AgentAuthenticator(ApiKeys apiKeys) {
		this.apiKeys = apiKeys;
	}

	@Override
	public @Nullable String user(ServerCall<?, ?> call, Metadata headers) {
		String apiKey = headers.get(HEADER);
		// A caller without a key can still log in with a password, as root does.
		return (apiKey != null) ? this.apiKeys.tenantOf(apiKey) : null;
	}

}
