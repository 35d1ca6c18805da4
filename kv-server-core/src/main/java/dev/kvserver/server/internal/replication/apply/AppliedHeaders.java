package dev.kvserver.server.internal.replication.apply;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

import static java.util.Objects.requireNonNull;

/** Adds the cluster id, the member id and the term to response headers. */
record AppliedHeaders(long clusterId, long memberId) {

	Message complete(Message.Builder response, long term) {
		if (response instanceof PutResponse.Builder put) {
			// Puts are frequent, so build the header directly. A nested builder would be
			// slower.
			put.setHeader(ResponseHeader.newBuilder()
				.setClusterId(this.clusterId)
				.setMemberId(this.memberId)
				.setRevision(put.getHeader().getRevision())
				.setRaftTerm(term)
				.build());
		}
		else if (response instanceof TxnResponse.Builder txn) {
			complete(txn.getHeaderBuilder(), term);
		}
		else if (response instanceof DeleteRangeResponse.Builder delete) {
			complete(delete.getHeaderBuilder(), term);
		}
		else if (response instanceof LeaseGrantResponse.Builder grant) {
			complete(grant.getHeaderBuilder(), term);
		}
		else if (response instanceof LeaseRevokeResponse.Builder revoke) {
			complete(revoke.getHeaderBuilder(), term);
		}
		else if (!(response instanceof EmptyResponse.Builder)) {
			Descriptors.FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
			if (field != null && response.hasField(field)) {
				complete((ResponseHeader.Builder) response.getFieldBuilder(field), term);
			}
		}
		return response.build();
	}

	/**
	 * Sets the revision in a response of any type. Uses reflection, so it is only meant
	 * for rare requests.
	 */
	static Message.Builder withRevision(Message.Builder response, long revision) {
		Descriptors.FieldDescriptor field = requireNonNull(response.getDescriptorForType().findFieldByName("header"));
		return response.setField(field, ResponseHeader.newBuilder().setRevision(revision).build());
	}

	private void complete(ResponseHeader.Builder header, long term) {
		header.setClusterId(this.clusterId).setMemberId(this.memberId).setRaftTerm(term);
	}

}
