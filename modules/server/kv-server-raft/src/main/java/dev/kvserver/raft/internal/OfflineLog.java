package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import org.jspecify.annotations.Nullable;

import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.FileDisk;

/** The log of a member that does not run. Used by one thread; blocks on the disk. */
final class OfflineLog implements AutoCloseable {

	private final Path directory;

	private final RaftLog log;

	OfflineLog(Path directory) {
		this.directory = directory;
		this.log = RaftLog.open(new FileDisk(), directory, 0, Runnable::run);
	}

	/** Passes the requests after the store's last applied entry to the sink. */
	void replay(@Nullable MemberProgress progress, long appliedIndex, long appliedTerm, CommitSink sink) {
		long last = this.log.getLastLogIndex();
		if (progress != null && !this.log.claim(progress.owner())) {
			throw damaged("belongs to another data directory");
		}
		if (progress != null && progress.isAfter(last, this.log.termOf(last)) && progress.lastIndex() > appliedIndex) {
			throw damaged(
					"ends at entry %d, but the member has acknowledged entry %d".formatted(last, progress.lastIndex()));
		}
		long term = this.log.termOf(appliedIndex);
		if (term != 0 && term != appliedTerm) {
			// The store was received from a leader, and replaces this log.
			return;
		}
		for (long index = appliedIndex + 1; index <= last; index++) {
			replay(index, sink);
		}
	}

	private void replay(long index, CommitSink sink) {
		LogEntry entry = this.log.getEntry(index);
		if (entry == null) {
			throw damaged("lacks entry %d, which the store does not have either".formatted(index));
		}
		if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
			sink.committed(List.of(LoggedRequest.entry(index, entry.getId().getTerm(), entry.getData())));
		}
	}

	private StorageException damaged(String problem) {
		return new StorageException("the log in " + this.directory + " " + problem, null);
	}

	@Override
	public void close() {
		this.log.shutdown();
	}

}
