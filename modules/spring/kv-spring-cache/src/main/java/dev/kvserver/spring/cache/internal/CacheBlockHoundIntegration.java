package dev.kvserver.spring.cache.internal;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound to allow a cache to read the class file of a record that is used as a
 * key. Like class loading, which BlockHound also allows, this happens only once per
 * class.
 */
public final class CacheBlockHoundIntegration implements BlockHoundIntegration {

	@Override
	public void applyTo(BlockHound.Builder builder) {
		builder.allowBlockingCallsInside("dev.kvserver.spring.cache.internal.entry.RecordEquality", "isImplicit");
	}

}
