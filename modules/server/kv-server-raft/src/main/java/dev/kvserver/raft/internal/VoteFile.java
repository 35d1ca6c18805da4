package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.nio.file.Path;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.support.loop.StallDetector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the current term and the vote cast in it, so that a member cannot vote twice.
 * The file contains the term, the ID of the member voted for (or 0), and a checksum. The
 * file is overwritten in place, since replacing it would take several disk syncs and
 * delay elections. That is safe because disks write a sector completely or not at all.
 */
final class VoteFile implements RaftMetaStorage {

	private static final Logger logger = LoggerFactory.getLogger(VoteFile.class);

	private static final Disk DISK = new FileDisk();

	private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

	private final Path file;

	private final StallDetector writing = new StallDetector("writing the vote");

	private long term;

	private long votedFor;

	private volatile long storedTerm;

	private @Nullable NodeImpl node;

	private @Nullable ProgressRecorder progressRecorder;

	private VoteFile(Path file, long term, long votedFor) {
		this.file = file;
		this.term = term;
		this.votedFor = votedFor;
		this.storedTerm = term;
	}

	/** Writes the file of a new member. */
	static void create(Path file, long term) {
		DISK.replace(file, new VoteFile(file, term, 0).content());
	}

	static VoteFile open(Path file) {
		ByteBuffer content = DISK.read(file);
		if (content.limit() != BYTES || content.getInt(2 * Long.BYTES) != Checksums.crc32c(content, 2 * Long.BYTES)) {
			throw CorruptionErrors.ofMember(file + " is damaged, so the vote of this member is unknown");
		}
		return new VoteFile(file, content.getLong(0), content.getLong(Long.BYTES));
	}

	/**
	 * Checks that the file is not outdated and does not belong to another member.
	 * @param progress the state that this member has acknowledged
	 * @param lastTerm the term of the last entry of its log
	 * @return the progress with this vote, which may be later
	 */
	MemberProgress verify(MemberProgress progress, long lastTerm) {
		if (this.term < Math.max(progress.term(), lastTerm)
				|| (this.term == progress.term() && progress.votedFor() != 0 && this.votedFor != progress.votedFor())) {
			throw CorruptionErrors.ofMember(this.file + " does not have the last vote of this member");
		}
		return progress.withVote(this.term, this.votedFor);
	}

	/** Sets the recorder for all later votes. Called before the node starts. */
	void reportTo(ProgressRecorder value) {
		this.progressRecorder = value;
	}

	private ByteBuffer content() {
		ByteBuffer content = ByteBuffer.allocate(BYTES).putLong(this.term).putLong(this.votedFor);
		return content.putInt(Checksums.crc32c(content, 2 * Long.BYTES)).flip();
	}

	/** Tracks writes to the file, during which SOFAJRaft holds the node's lock. */
	StallDetector progress() {
		return this.writing;
	}

	private void write() {
		try (DiskFile open = DISK.open(this.file)) {
			open.write(content(), 0);
			open.force();
		}
	}

	@Override
	public boolean init(RaftMetaStorageOptions options) {
		this.node = options.getNode();
		return true;
	}

	@Override
	public void shutdown() {
		// Nothing is open.
	}

	@Override
	public long getTerm() {
		return this.term;
	}

	/** The last durable term. Any thread; does not block. */
	long storedTerm() {
		return this.storedTerm;
	}

	@Override
	public PeerId getVotedFor() {
		return (this.votedFor != 0) ? MemberNames.of(this.votedFor) : PeerId.emptyPeer();
	}

	@Override
	public boolean setTerm(long value) {
		return set(value, this.votedFor);
	}

	@Override
	public boolean setVotedFor(PeerId member) {
		return setTermAndVotedFor(this.term, member);
	}

	@Override
	public boolean setTermAndVotedFor(long value, PeerId member) {
		return set(value, member.isEmpty() ? 0 : MemberNames.id(member));
	}

	/**
	 * A member that cannot store its vote must fail, and must not vote. The exception is
	 * necessary, since SOFAJRaft would continue in a term that is not stored.
	 */
	private boolean set(long value, long member) {
		this.term = value;
		this.votedFor = member;
		this.writing.begin();
		try {
			write();
			if (this.progressRecorder != null) {
				this.progressRecorder.voted(value, member);
			}
			this.storedTerm = value;
			return true;
		}
		catch (StorageException ex) {
			logger.error("The vote of this member cannot be stored", ex);
			RaftException failure = new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s", ex.getMessage());
			NodeImpl running = this.node;
			if (running != null) {
				running.onError(failure);
			}
			throw ex;
		}
		finally {
			this.writing.end();
		}
	}

}
