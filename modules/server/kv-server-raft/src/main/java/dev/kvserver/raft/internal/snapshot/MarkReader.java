package dev.kvserver.raft.internal.snapshot;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import dev.kvserver.raft.internal.peer.MemberNames;
import org.jspecify.annotations.Nullable;

/** Provides the mark of a state, and the member that has the state. */
final class MarkReader extends SnapshotReader implements NothingOpen {

	private final SnapshotMeta mark;

	private final long memberId;

	private final List<String> urls;

	/**
	 * Creates the reader.
	 * @param mark the mark
	 * @param memberId the id of the member that has the state
	 * @param urls the peer URLs of this member
	 */
	MarkReader(SnapshotMeta mark, long memberId, List<String> urls) {
		this.mark = mark;
		this.memberId = memberId;
		this.urls = urls;
	}

	@Override
	public SnapshotMeta load() {
		return this.mark;
	}

	/**
	 * Returns the member's name and peer URLs. The URI names no snapshot, since the
	 * member always sends its newest state. The URLs are included because the receiver
	 * may only know outdated ones.
	 */
	@Override
	public String generateURIForCopy() {
		return MemberNames.of(this.memberId) + " " + String.join(" ", this.urls);
	}

	/** The id of the member in a result of {@link #generateURIForCopy()}. */
	static long memberId(String uri) {
		PeerId member = PeerId.parsePeer(uri.split(" ", 2)[0]);
		if (member == null) {
			throw new IllegalArgumentException("uri: " + uri + " (expected: the name of a member)");
		}
		return MemberNames.id(member);
	}

	/** The URLs of the member in a result of {@link #generateURIForCopy()}. */
	static List<String> urls(String uri) {
		return Stream.of(uri.split(" ")).skip(1).toList();
	}

	@Override
	public void close() {
		// Nothing is open.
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
