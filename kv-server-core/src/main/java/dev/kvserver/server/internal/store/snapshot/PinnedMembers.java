package dev.kvserver.server.internal.store.snapshot;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * The members of the cluster at the time of a snapshot, without the member that creates
 * it.
 *
 * @param others the other members, in unsigned order of their ids
 * @param removed the ids of removed members
 */
record PinnedMembers(List<Member> others, List<Long> removed) {

	static PinnedMembers of(Storage.Pinned pin, long self) {
		List<Member> others = new ArrayList<>();
		List<Long> removed = new ArrayList<>();
		try (Storage.Scan members = pin.scan(Bucket.MEMBERS)) {
			while (members.next()) {
				long id = ByteBuffer.wrap(members.key()).getLong();
				if (members.value().length == 0) {
					removed.add(id);
				}
				else if (id != self) {
					others.add(Member.parseFrom(members.value()));
				}
			}
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("a stored member cannot be read", ex);
		}
		return new PinnedMembers(others, removed);
	}

}
