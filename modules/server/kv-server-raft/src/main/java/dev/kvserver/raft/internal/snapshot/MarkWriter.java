package dev.kvserver.raft.internal.snapshot;

import java.util.Set;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.Message;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the mark, which says that the store has everything up to an entry. */
final class MarkWriter extends SnapshotWriter implements NothingOpen {

	private static final Logger logger = LoggerFactory.getLogger(MarkWriter.class);

	private final SnapshotStore store;

	MarkWriter(SnapshotStore store) {
		this.store = store;
	}

	@Override
	public boolean saveMeta(SnapshotMeta meta) {
		try {
			this.store.save(meta);
			return true;
		}
		catch (StorageException ex) {
			logger.error("The log cannot be shortened", ex);
			setError(RaftError.EIO, "%s", ex.getMessage());
			return false;
		}
	}

	@Override
	public void close() {
		// Nothing is open.
	}

	@Override
	public void close(boolean keepDataOnError) {
		// Nothing is open.
	}

	@Override
	public boolean addFile(String fileName, @Nullable Message fileMeta) {
		return false;
	}

	@Override
	public boolean removeFile(String fileName) {
		return false;
	}

	@Override
	public String getPath() {
		return "";
	}

	@Override
	public Set<String> listFiles() {
		return Set.of();
	}

	@Override
	public @Nullable Message getFileMeta(String fileName) {
		return null;
	}

}
