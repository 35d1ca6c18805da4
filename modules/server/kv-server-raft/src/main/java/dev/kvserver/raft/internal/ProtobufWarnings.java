package dev.kvserver.raft.internal;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/**
 * Suppresses protobuf's warnings about SOFAJRaft's message classes, which were generated
 * by an old protobuf version. Protobuf logs a warning when it first parses each type, and
 * recommends regenerating the classes, which users cannot do. Exploiting the
 * vulnerability in the warning requires crafted messages, and only members can send these
 * message types.
 */
final class ProtobufWarnings {

	private static final List<Parser<?>> TYPES = List.of(RpcRequests.AppendEntriesRequest.parser(),
			RpcRequests.AppendEntriesResponse.parser(), RpcRequests.RequestVoteRequest.parser(),
			RpcRequests.RequestVoteResponse.parser(), RpcRequests.TimeoutNowRequest.parser(),
			RpcRequests.TimeoutNowResponse.parser(), RpcRequests.ReadIndexRequest.parser(),
			RpcRequests.ReadIndexResponse.parser(), RpcRequests.InstallSnapshotRequest.parser(),
			RpcRequests.InstallSnapshotResponse.parser(), RpcRequests.ErrorResponse.parser(),
			RaftOutter.EntryMeta.parser(), RaftOutter.SnapshotMeta.parser(), LogOutter.PBLogEntry.parser());

	private ProtobufWarnings() {
	}

	/**
	 * Parses an empty message of each type while the warnings are filtered out. The
	 * logger is shared with the application, so its filter is restored afterward.
	 */
	static void suppress() {
		Logger logger = Logger.getLogger("com.google.protobuf.GeneratedMessage");
		Filter before = logger.getFilter();
		logger.setFilter((entry) -> !String.valueOf(entry.getMessage()).contains(Node.class.getPackageName())
				&& (before == null || before.isLoggable(entry)));
		try {
			for (Parser<?> type : TYPES) {
				type.parsePartialFrom(new byte[0]);
			}
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalStateException("An empty message is valid", ex);
		}
		finally {
			logger.setFilter(before);
		}
	}

}
