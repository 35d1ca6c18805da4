package dev.kvserver.client.internal.parts;

/**
 * The base of {@code KvClient}, from which {@link ClientParts#of} takes its parts.
 */
public abstract class ClientAccess {

	final ClientParts parts;

	protected ClientAccess(ClientParts parts) {
		this.parts = parts;
	}

}
