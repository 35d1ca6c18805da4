package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvAuthenticator;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * Looks a caller up in fixed mappings before it asks the application's authenticator.
 * Only the latter is asked again about open streams.
 *
 * @param mappings gives the same answer for as long as a stream is open
 * @param own the application's authenticator
 */
public record MappedAuthenticator(KvAuthenticator mappings, KvAuthenticator own) implements KvAuthenticator {

	@Override
	public @Nullable String user(ServerCall<?, ?> call, Metadata headers) {
		String mapped = this.mappings.user(call, headers);
		return (mapped != null) ? mapped : this.own.user(call, headers);
	}

}
