package dev.kvserver.raft.internal;

import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EntryMemoryTests {

	private static final int LIMIT = 10_000;

	private long storedIndex;

	private final EntryMemory memory = new EntryMemory(LIMIT, () -> this.storedIndex);

	@Test
	void leaderIsFullUntilItsEntriesAreAppliedAndStored() {
		Closure entry = this.memory.proposed(LIMIT, (status) -> {
		});
		assertThat(this.memory.isFull()).isTrue();
		this.memory.applied(1, EntryMemory.bytesOf(entry));
		assertThat(this.memory.isFull()).isTrue();
		this.storedIndex = 1;
		assertThat(this.memory.isFull()).isFalse();
	}

	@Test
	void entryThatFailsIsReleased() {
		List<Status> failures = new ArrayList<>();
		this.memory.proposed(LIMIT, failures::add).run(new Status(RaftError.EPERM, "stepped down"));
		assertThat(failures).hasSize(1);
		assertThat(this.memory.isFull()).isFalse();
	}

	@Test
	void followerRefusesEntriesUntilCommittedOnesAreAppliedAndStored() {
		assertThat(this.memory.tryReceive(entry(1, 0), 0)).isTrue();
		assertThat(this.memory.tryReceive(entry(2, 1), 1)).isFalse();
		this.storedIndex = 1;
		assertThat(this.memory.tryReceive(entry(2, 1), 0)).isFalse();
		assertThat(this.memory.tryReceive(entry(2, 1), 1)).isTrue();
	}

	@Test
	void fullFollowerTakesTheEntryThatCommitsTheOthers() {
		assertThat(this.memory.tryReceive(entry(1, 0), 0)).isTrue();
		assertThat(this.memory.tryReceive(entry(2, 0), 0)).isTrue();
	}

	@Test
	void fullFollowerTakesEntriesThatReplaceItsOwn() {
		assertThat(this.memory.tryReceive(entry(1, 0), 0)).isTrue();
		assertThat(this.memory.tryReceive(entry(1, 5).toBuilder().clearData().build(), 0)).isTrue();
		assertThat(this.memory.tryReceive(entry(2, 5), 0)).isTrue();
	}

	/** One entry that fills the memory. */
	private static AppendEntriesRequest entry(long index, long committedIndex) {
		return AppendEntriesRequest.newBuilder()
			.setGroupId("")
			.setServerId("")
			.setPeerId("")
			.setTerm(1)
			.setPrevLogTerm(1)
			.setPrevLogIndex(index - 1)
			.setCommittedIndex(committedIndex)
			.addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
			.setData(ByteString.copyFrom(new byte[LIMIT]))
			.build();
	}

}
