package dev.kvserver.client.internal.write;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Applies writes within the namespace of a client. A write fails with a
 * {@code KvException}, which tells whether its outcome is unknown. Thread-safe.
 */
public interface StoreWriter {

	/** Starts a write, and does not block. */
	CompletableFuture<TxnResponse> submit(Write write);

	/** Applies a write, and blocks. */
	TxnResponse execute(Write write);

	/** Returns a writer whose requests start no traces. */
	StoreWriter background();

}
