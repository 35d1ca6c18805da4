package dev.kvserver.spring.boot.internal.support;

/** A way to reach a store that needs no {@code kv.encryption.secret}. */
@FunctionalInterface
public interface DefaultSecret {

	/** Returns a secret that all instances with this store have. May block. */
	String defaultSecret();

}
