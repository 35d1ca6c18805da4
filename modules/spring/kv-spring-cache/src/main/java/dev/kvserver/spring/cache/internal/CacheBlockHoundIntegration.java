package dev.kvserver.spring.cache.internal;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound that a cache reads the class file of a record that is a key. Like the
 * loading of the class, which BlockHound allows, that happens once.
 */
public final class CacheBlockHoundIntegration implements BlockHoundIntegration {

	@Override
	public void applyTo(BlockHound.Builder builder) {
		builder.allowBlockingCallsInside("dev.kvserver.spring.cache.RecordEquality", "isImplicit");
	}

}
