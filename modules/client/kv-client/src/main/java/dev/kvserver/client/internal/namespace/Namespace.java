package dev.kvserver.client.internal.namespace;

import com.google.protobuf.ByteString;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Adds a prefix to all keys of requests, and removes it from all keys of responses. A
 * range without an end is limited to the prefix. The rules are those of etcd's Go client,
 * so clients in both languages see the same keys.
 */
record Namespace(ByteString prefix) {

	RangeRequest addPrefix(RangeRequest request) {
		return request.toBuilder().setKey(key(request.getKey())).setRangeEnd(end(request.getRangeEnd())).build();
	}

	PutRequest addPrefix(PutRequest request) {
		return request.toBuilder().setKey(key(request.getKey())).build();
	}

	DeleteRangeRequest addPrefix(DeleteRangeRequest request) {
		return request.toBuilder().setKey(key(request.getKey())).setRangeEnd(end(request.getRangeEnd())).build();
	}

	WatchCreateRequest addPrefix(WatchCreateRequest request) {
		return request.toBuilder().setKey(key(request.getKey())).setRangeEnd(end(request.getRangeEnd())).build();
	}

	TxnRequest addPrefix(TxnRequest request) {
		TxnRequest.Builder changed = request.toBuilder().clearCompare().clearSuccess().clearFailure();
		request.getCompareList().forEach((compare) -> changed.addCompare(addPrefix(compare)));
		request.getSuccessList().forEach((operation) -> changed.addSuccess(addPrefix(operation)));
		request.getFailureList().forEach((operation) -> changed.addFailure(addPrefix(operation)));
		return changed.build();
	}

	private Compare addPrefix(Compare compare) {
		return compare.toBuilder().setKey(key(compare.getKey())).setRangeEnd(end(compare.getRangeEnd())).build();
	}

	private RequestOp addPrefix(RequestOp operation) {
		return switch (operation.getRequestCase()) {
			case REQUEST_RANGE -> Requests.op(addPrefix(operation.getRequestRange()));
			case REQUEST_PUT -> Requests.op(addPrefix(operation.getRequestPut()));
			case REQUEST_DELETE_RANGE -> Requests.op(addPrefix(operation.getRequestDeleteRange()));
			case REQUEST_TXN -> Requests.op(addPrefix(operation.getRequestTxn()));
			case REQUEST_NOT_SET -> operation;
		};
	}

	private ByteString key(ByteString key) {
		if (key.isEmpty()) {
			// Reject an empty key here, since the server would only see the prefix.
			throw EtcdError.EMPTY_KEY.exception();
		}
		return this.prefix.concat(key);
	}

	private ByteString end(ByteString end) {
		if (end.isEmpty()) {
			return end;
		}
		return end.equals(Keys.OPEN_END) ? Keys.prefixEnd(this.prefix) : this.prefix.concat(end);
	}

	RangeResponse stripPrefix(RangeResponse response) {
		RangeResponse.Builder changed = response.toBuilder().clearKvs();
		response.getKvsList().forEach((pair) -> changed.addKvs(stripPrefix(pair)));
		return changed.build();
	}

	PutResponse stripPrefix(PutResponse response) {
		return response.hasPrevKv() ? response.toBuilder().setPrevKv(stripPrefix(response.getPrevKv())).build()
				: response;
	}

	DeleteRangeResponse stripPrefix(DeleteRangeResponse response) {
		DeleteRangeResponse.Builder changed = response.toBuilder().clearPrevKvs();
		response.getPrevKvsList().forEach((pair) -> changed.addPrevKvs(stripPrefix(pair)));
		return changed.build();
	}

	TxnResponse stripPrefix(TxnResponse response) {
		TxnResponse.Builder changed = response.toBuilder().clearResponses();
		response.getResponsesList().forEach((part) -> changed.addResponses(stripPrefix(part)));
		return changed.build();
	}

	private ResponseOp stripPrefix(ResponseOp part) {
		ResponseOp.Builder changed = ResponseOp.newBuilder();
		return switch (part.getResponseCase()) {
			case RESPONSE_RANGE -> changed.setResponseRange(stripPrefix(part.getResponseRange())).build();
			case RESPONSE_PUT -> changed.setResponsePut(stripPrefix(part.getResponsePut())).build();
			case RESPONSE_DELETE_RANGE ->
				changed.setResponseDeleteRange(stripPrefix(part.getResponseDeleteRange())).build();
			case RESPONSE_TXN -> changed.setResponseTxn(stripPrefix(part.getResponseTxn())).build();
			case RESPONSE_NOT_SET -> part;
		};
	}

	WatchResponse stripPrefix(WatchResponse response) {
		if (response.getEventsCount() == 0) {
			return response;
		}
		WatchResponse.Builder changed = response.toBuilder().clearEvents();
		response.getEventsList().forEach((event) -> changed.addEvents(stripPrefix(event)));
		return changed.build();
	}

	private Event stripPrefix(Event event) {
		Event.Builder changed = event.toBuilder().setKv(stripPrefix(event.getKv()));
		if (event.hasPrevKv()) {
			changed.setPrevKv(stripPrefix(event.getPrevKv()));
		}
		return changed.build();
	}

	private KeyValue stripPrefix(KeyValue pair) {
		return pair.toBuilder().setKey(pair.getKey().substring(this.prefix.size())).build();
	}

}
