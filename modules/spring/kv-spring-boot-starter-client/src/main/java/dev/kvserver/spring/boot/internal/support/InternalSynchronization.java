package dev.kvserver.spring.boot.internal.support;

import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Marks the transaction callbacks of our own features. Unlike any other callback, these
 * are known not to use the application's caches.
 */
public interface InternalSynchronization extends TransactionSynchronization {

}
