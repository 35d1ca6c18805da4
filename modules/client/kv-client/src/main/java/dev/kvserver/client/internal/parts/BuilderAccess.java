package dev.kvserver.client.internal.parts;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.call.KvTimer;

/**
 * The base of {@code KvClientBuilder}, with the setting that is only for test fixtures.
 */
public abstract class BuilderAccess {

	@Nullable KvTimer timer;

}
