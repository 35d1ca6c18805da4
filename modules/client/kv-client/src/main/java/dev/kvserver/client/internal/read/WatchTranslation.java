package dev.kvserver.client.internal.read;

import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.proto.mvccpb.Event;

/** Translates between a watch of the client and etcd's messages. */
final class WatchTranslation {

	/** The watch ID in a response that is meant for a whole stream. */
	private static final long NO_ID = -1;

	private WatchTranslation() {
	}

	/**
	 * Progress notifications are requested, so that an idle watch knows a recent revision
	 * from which to resume. With fragments, an embedded store can deliver revisions of
	 * any size.
	 */
	static WatchCreateRequest create(KvWatchRequest request, UnusedValues unused, long revision) {
		WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
			.setKey(request.key())
			.setRangeEnd(request.rangeEnd())
			.setStartRevision(revision)
			.setPrevKv(request.includesPreviousValues())
			.setFragment(true)
			.setProgressNotify(true);
		if (!request.types().contains(KvEvent.Type.PUT)) {
			create.addFilters(WatchCreateRequest.FilterType.NOPUT);
		}
		if (!request.includesDeletes()) {
			create.addFilters(WatchCreateRequest.FilterType.NODELETE);
		}
		return create.setUnusedValues(unused).build();
	}

	/** Tells such an answer from a progress notification, which has the watcher's ID. */
	static boolean answersProgressRequest(WatchResponse response) {
		return response.getEventsCount() == 0 && response.getWatchId() == NO_ID;
	}

	static KvEvent event(Event event) {
		KvEvent.Type type = (event.getType() == Event.EventType.DELETE) ? KvEvent.Type.DELETE : KvEvent.Type.PUT;
		return KvEvent.of(type, KvEntry.of(event.getKv()), event.hasPrevKv() ? KvEntry.of(event.getPrevKv()) : null);
	}

}
