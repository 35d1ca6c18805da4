package dev.kvserver.raft.internal;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;

/**
 * The persistent storage of SOFAJRaft.
 */
final class JRaftStorage implements JRaftServiceFactory {

	/** The log, the vote and the snapshots. */
	private final MemberFiles files;

	JRaftStorage(MemberFiles files) {
		this.files = files;
	}

	@Override
	public LogStorage createLogStorage(String uri, RaftOptions options) {
		return this.files.log();
	}

	@Override
	public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
		return this.files.votes();
	}

	@Override
	public SnapshotStorage createSnapshotStorage(NodeOptions options) {
		return this.files.snapshots();
	}

	@Override
	public LogEntryCodecFactory createLogEntryCodecFactory() {
		return LogEntryV2CodecFactory.getInstance();
	}

}
