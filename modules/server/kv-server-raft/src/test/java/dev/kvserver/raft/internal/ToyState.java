package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * A simple state, which contains all written numbers in order. It shows whether members
 * have applied the same entries in the same order.
 */
final class ToyState implements StateMachine {

	private static final String FILE = "state";

	private final Path directory;

	private final Supplier<Collection<Member>> members;

	private volatile Applied applied;

	private volatile @Nullable Throwable failure;

	private volatile boolean damaged;

	private volatile CompletableFuture<?> resumed = CompletableFuture.completedFuture(true);

	private final LongPredicate known;

	/**
	 * The changes of members in the log by their ids, empty for a removal. Not stored.
	 */
	private final Map<Long, Optional<Member>> changed = new ConcurrentHashMap<>();

	ToyState(Path directory, Supplier<Collection<Member>> members, LongPredicate known) {
		this.known = known;
		this.directory = directory;
		this.members = members;
		this.applied = read(directory.resolve(FILE));
	}

	/** Replaces the stored state by that of another member. */
	static void replace(Path directory, Path snapshot) {
		try {
			Files.write(directory.resolve(FILE), Files.readAllBytes(snapshot.resolve(FILE)));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static Applied read(Path file) {
		if (!Files.exists(file)) {
			return new Applied(0, 0, new int[16], 0);
		}
		try {
			ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
			long index = content.getLong();
			long term = content.getLong();
			int[] numbers = new int[content.remaining() / Integer.BYTES + 1];
			content.asIntBuffer().get(numbers, 0, numbers.length - 1);
			return new Applied(index, term, numbers, numbers.length - 1);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void committed(List<LogEntry> batch) {
		this.resumed.join();
		Applied next = this.applied;
		for (LogEntry entry : batch) {
			if (entry.index() > next.index) {
				changeMembers(entry.request());
				next = entry.request().hasPut()
						? next.with(entry.index(), entry.term(),
								Integer.parseInt(entry.request().getPut().getKey().toStringUtf8()))
						: new Applied(entry.index(), entry.term(), next.numbers, next.count);
			}
		}
		this.applied = next;
		for (LogEntry entry : batch) {
			Completion completion = entry.completion();
			if (completion != null) {
				completion.done(Empty.getDefaultInstance());
			}
		}
	}

	/** Blocks the thread that applies entries until a future is complete. */
	void applyAfter(CompletableFuture<?> future) {
		this.resumed = future;
	}

	private void changeMembers(InternalRaftRequest request) {
		if (request.hasMemberAdd()) {
			this.changed.put(request.getMemberAdd().getID(), Optional.of(request.getMemberAdd()));
		}
		else if (request.hasMemberRemove()) {
			this.changed.put(request.getMemberRemove().getID(), Optional.empty());
		}
	}

	Applied applied() {
		return this.applied;
	}

	@Override
	public long appliedIndex() {
		return this.applied.index;
	}

	@Override
	public long appliedTerm() {
		return this.applied.term;
	}

	@Override
	public void save(Path target) {
		try {
			Files.createDirectory(target);
			if (!this.damaged) {
				write(target.resolve(FILE));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Sets whether saved states lack their file. */
	void setDamaged(boolean value) {
		this.damaged = value;
	}

	@Override
	public void verify(Path saved, long index) {
		if (read(saved.resolve(FILE)).index < index) {
			throw new StorageException("the state ends before entry " + index, null);
		}
	}

	@Override
	public void onDamage(Consumer<String> listener) {
		// The state is read from memory.
	}

	private void write(Path file) throws IOException {
		Applied now = this.applied;
		ByteBuffer content = ByteBuffer.allocate(2 * Long.BYTES + now.count * Integer.BYTES)
			.putLong(now.index)
			.putLong(now.term);
		content.asIntBuffer().put(now.numbers, 0, now.count);
		Files.write(file, content.array());
	}

	@Override
	public void flush() {
		try {
			write(this.directory.resolve(FILE));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public Collection<Member> members() {
		Map<Long, Optional<Member>> all = new TreeMap<>();
		this.members.get().forEach((member) -> all.put(member.getID(), Optional.of(member)));
		all.putAll(this.changed);
		return all.values().stream().flatMap(Optional::stream).toList();
	}

	@Override
	public void handle(LeaderCall call, Message request, Completion response) {
		response.done((call == LeaderCall.MAY_START) ? BoolValue.getDefaultInstance() : Empty.getDefaultInstance());
	}

	@Override
	public void check(InternalRaftRequest request) {
		// Any request can be applied.
	}

	@Override
	public boolean isRemoved(long memberId) {
		return !this.known.test(memberId) || Optional.empty().equals(this.changed.get(memberId));
	}

	/** Keeps the first failure like a server, since it causes the later ones. */
	@Override
	public synchronized void failed(Throwable cause) {
		if (this.failure == null) {
			this.failure = cause;
		}
	}

	/** The failure, {@code null} if there is none. */
	@Nullable Throwable failure() {
		return this.failure;
	}

	/** An applied state. Later states append to the same array. */
	static final class Applied {

		private final long index;

		private final long term;

		private final int[] numbers;

		private final int count;

		Applied(long index, long term, int[] numbers, int count) {
			this.index = index;
			this.term = term;
			this.numbers = numbers;
			this.count = count;
		}

		private Applied with(long nextIndex, long nextTerm, int number) {
			int[] more = (this.count < this.numbers.length) ? this.numbers
					: Arrays.copyOf(this.numbers, 2 * this.count);
			more[this.count] = number;
			return new Applied(nextIndex, nextTerm, more, this.count + 1);
		}

		int count() {
			return this.count;
		}

		/** The written numbers in order. */
		IntStream numbers() {
			return Arrays.stream(this.numbers, 0, this.count);
		}

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof Applied that
					&& Arrays.equals(this.numbers, 0, this.count, that.numbers, 0, that.count);
		}

		@Override
		public int hashCode() {
			return this.count;
		}

	}

}
