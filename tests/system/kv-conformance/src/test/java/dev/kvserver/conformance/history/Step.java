package dev.kvserver.conformance.history;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/** A step of a history. Each watch stream has a slot. */
public sealed interface Step {

	/**
	 * A call that ends before the next step.
	 *
	 * @param call the call
	 */
	record Ask(Call call) implements Step {

	}

	/**
	 * Opens the stream of a slot.
	 *
	 * @param slot the slot, which has no stream
	 */
	record Open(int slot) implements Step {

	}

	/**
	 * Creates a watcher and waits for the response.
	 *
	 * @param slot the slot
	 * @param request the request
	 */
	record Create(int slot, WatchCreateRequest request) implements Step {

	}

	/**
	 * Cancels a watcher. There is no response if it does not exist.
	 *
	 * @param slot the slot
	 * @param watchId the id of the watcher
	 */
	record Cancel(int slot, long watchId) implements Step {

	}

	/**
	 * Requests progress.
	 *
	 * @param slot the slot
	 */
	record Progress(int slot) implements Step {

	}

	/**
	 * Half-closes a stream, which does not end it.
	 *
	 * @param slot the slot
	 */
	record HalfClose(int slot) implements Step {

	}

	/**
	 * Cancels the stream of a slot.
	 *
	 * @param slot the slot
	 */
	record Close(int slot) implements Step {

	}

}
