package dev.kvserver.spring.boot.test;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * A watch that a test can reject, delay or end. Its listener runs in the scope of the
 * test that has opened it. Thread-safe.
 */
final class ScopedWatch implements Watch, WatchListener {

	private final TestScopes scopes;

	private final @Nullable TestScope scope;

	private final WatchListener listener;

	/** Guarded by this. */
	private @Nullable Watch watch;

	private volatile boolean ended;

	ScopedWatch(TestScopes scopes, WatchListener listener) {
		this.scopes = scopes;
		this.scope = scopes.bound();
		this.listener = listener;
	}

	synchronized void open(KvStore store, WatchCreateRequest request) {
		if (!this.ended) {
			this.watch = store.watch(request, this);
		}
	}

	void fail(Fault.Failure failure) {
		this.ended = true;
		WatchResponse response = WatchResponse.newBuilder()
			.setCreated(true)
			.setCanceled(true)
			.setCancelReason(String.valueOf(failure.exception().getMessage()))
			.build();
		deliver(response);
	}

	/** Ends the watch as a server that stops does. The client has to open another one. */
	void drop(RuntimeException cause) {
		if (!this.ended) {
			close();
			deliverEnd(cause);
		}
	}

	boolean isEnded() {
		return this.ended;
	}

	@Override
	public void onResponse(WatchResponse response) {
		if (!this.ended) {
			this.ended = response.getCanceled();
			deliver(response);
		}
	}

	private void deliver(WatchResponse response) {
		this.scopes.run(this.scope, () -> this.listener.onResponse(response));
	}

	private void deliverEnd(RuntimeException cause) {
		this.scopes.run(this.scope, () -> this.listener.onEnded(cause));
	}

	@Override
	public boolean isReady() {
		return this.listener.isReady();
	}

	@Override
	public void onEnded(RuntimeException cause) {
		if (!this.ended) {
			this.ended = true;
			deliverEnd(cause);
		}
	}

	@Override
	public void ready() {
		Watch open = current();
		if (open != null) {
			open.ready();
		}
	}

	@Override
	public void close() {
		this.ended = true;
		Watch open = current();
		if (open != null) {
			open.close();
		}
	}

	private synchronized @Nullable Watch current() {
		return this.watch;
	}

}
