package dev.kvserver.raft.internal.peer;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import org.jspecify.annotations.Nullable;

/**
 * Changes the behavior of SOFAJRaft through its requests and their responses, see
 * docs/contribute/sofajraft.md. Thread-safe; does not use the lock of the Raft node.
 */
public final class JRaftFilter {

	/** Successful heartbeat responses take the read lock, others the write lock. */
	private final ReadWriteLock heartbeats = new ReentrantReadWriteLock();

	/** The thread in {@link #withoutCatchUp}. */
	private volatile @Nullable Thread adding;

	/**
	 * Delivers the simulated response to the new member's first request. Only used by the
	 * thread in {@link #withoutCatchUp}.
	 */
	private @Nullable Runnable caughtUp;

	private volatile boolean muted;

	/**
	 * Sets whether this member neither sends entries and heartbeats nor asks for votes.
	 * @param value whether those requests fail
	 */
	public void mute(boolean value) {
		this.muted = value;
	}

	/**
	 * Whether this member is muted.
	 * @return the value of {@link #mute}
	 */
	public boolean isMuted() {
		return this.muted;
	}

	/** Whether a request must fail without being sent. */
	boolean refuses(Object request) {
		return this.muted && (request instanceof AppendEntriesRequest || request instanceof RequestVoteRequest);
	}

	/**
	 * Adds a voting member without waiting for it. SOFAJRaft would wait for a successful
	 * response, so this filter simulates one for the first request. That request has no
	 * entries, so nothing is committed because of it, and the member checks the next one
	 * as usual. One thread at a time, without the lock of the node.
	 * @param addPeer calls SOFAJRaft, which sends the request on the same thread
	 */
	public void withoutCatchUp(Runnable addPeer) {
		this.caughtUp = null;
		this.adding = Thread.currentThread();
		try {
			addPeer.run();
		}
		finally {
			this.adding = null;
		}
		Runnable response = this.caughtUp;
		if (response != null) {
			response.run();
		}
	}

	/**
	 * Whether this filter consumes a request. The caller then neither sends the request
	 * nor completes its callback.
	 */
	boolean takes(Object request, InvokeCallback callback) {
		if (!(request instanceof AppendEntriesRequest append)) {
			return false;
		}
		if (this.adding == Thread.currentThread() && append.hasData() && append.getEntriesCount() == 0) {
			this.caughtUp = () -> callback
				.complete(AppendEntriesResponse.newBuilder().setTerm(append.getTerm()).setSuccess(true).build(), null);
			return true;
		}
		return removesReceiver(append);
	}

	/**
	 * A member must not receive the entry that removes it until the entry is committed.
	 * If the leader died in between, the member would neither start an election nor vote
	 * for shorter logs, and the others could still need its vote. SOFAJRaft stops sending
	 * to it when the configuration is committed.
	 */
	private static boolean removesReceiver(AppendEntriesRequest request) {
		for (int i = 0; i < request.getEntriesCount(); i++) {
			EntryMeta entry = request.getEntries(i);
			if (entry.getPeersCount() > 0 && entry.getOldPeersCount() == 0 && entry.getTerm() == request.getTerm()
					&& request.getPrevLogIndex() + 1 + i > request.getCommittedIndex()
					&& !entry.getPeersList().contains(request.getPeerId())
					&& !entry.getLearnersList().contains(request.getPeerId())) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Returns the callback for a request. The heartbeats that confirm a read share one
	 * object, in which each stores its response before it is counted. Without a lock, a
	 * successful response could overwrite a rejection before the rejection is counted,
	 * and so be counted twice.
	 */
	InvokeCallback callback(Object request, InvokeCallback callback) {
		boolean heartbeat = request instanceof AppendEntriesRequest append && !append.hasData()
				&& append.getEntriesCount() == 0;
		return heartbeat ? new HeartbeatCallback(callback, this.heartbeats) : callback;
	}

	private static final class HeartbeatCallback implements InvokeCallback {

		private final InvokeCallback callback;

		private final ReadWriteLock locks;

		HeartbeatCallback(InvokeCallback callback, ReadWriteLock locks) {
			this.callback = callback;
			this.locks = locks;
		}

		@Override
		public void complete(@Nullable Object result, @Nullable Throwable failure) {
			if (!(result instanceof AppendEntriesResponse response)) {
				this.callback.complete(result, failure);
				return;
			}
			Lock lock = response.getSuccess() ? this.locks.readLock() : this.locks.writeLock();
			lock.lock();
			try {
				this.callback.complete(result, failure);
			}
			finally {
				lock.unlock();
			}
		}

		@Override
		public Executor executor() {
			return this.callback.executor();
		}

	}

}
