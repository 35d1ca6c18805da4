package dev.kvserver.server.internal.service.rpc;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * A completion that passes the response to its delegate together with the memory reserved
 * for that response. If the request fails, the memory is released.
 */
final class CountedCompletion implements Completion {

	private final Completion completion;

	private final ResponseMemory memory;

	CountedCompletion(Completion completion, ResponseMemory memory) {
		this.completion = completion;
		this.memory = memory;
	}

	@Override
	public ResponseMemory memory() {
		return this.memory;
	}

	@Override
	public void done(Message response) {
		this.completion.done(response, this.memory);
	}

	@Override
	public void failed(Throwable failure) {
		try {
			this.completion.failed(failure);
		}
		finally {
			this.memory.release();
		}
	}

	@Override
	public boolean isAbandoned() {
		return this.completion.isAbandoned();
	}

}
