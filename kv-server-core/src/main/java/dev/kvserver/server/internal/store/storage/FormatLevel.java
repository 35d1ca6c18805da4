package dev.kvserver.server.internal.store.storage;

import java.util.function.IntConsumer;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * The active format level, which says in which formats the members write. It is a part of
 * the replicated state, and never falls. The apply thread changes it, and any thread can
 * read it.
 */
public final class FormatLevel {

	/** The key in {@link Bucket#META}. It is absent at the first level. */
	public static final String NAME = "kvserverFormatLevel";

	private static final Logger logger = LoggerFactory.getLogger(FormatLevel.class);

	private static final byte[] KEY = NAME.getBytes(StandardCharsets.US_ASCII);

	private final Build build;

	private final IntConsumer directory;

	private volatile int stored;

	/**
	 * Loads the level. Blocks on the disk.
	 * @param storage the store
	 * @param build this build, whose default level is limited by the options
	 * @param directory records a level durably in the data directory
	 */
	public FormatLevel(Storage storage, Build build, IntConsumer directory) {
		this.build = build;
		this.directory = directory;
		this.stored = read(storage);
		prepare(this.stored);
	}

	/** Loads the level of a store that has no data directory. */
	public FormatLevel(Storage storage, Build build) {
		this(storage, build, (level) -> {
		});
	}

	public static int read(Storage storage) {
		byte[] level = storage.get(Bucket.META, KEY);
		return (level != null) ? Integer.parseInt(new String(level, StandardCharsets.US_ASCII)) : Build.FIRST_LEVEL;
	}

	public static void put(WriteBatch batch, int level) {
		if (level > Build.FIRST_LEVEL) {
			batch.put(Bucket.META, KEY, Integer.toString(level).getBytes(StandardCharsets.US_ASCII));
		}
	}

	public Build build() {
		return this.build;
	}

	/**
	 * Returns the level in which to write. A new store has the lowest one of the build.
	 */
	public int active() {
		return Math.max(this.stored, this.build.minLevel());
	}

	/** Whether this member would activate a higher level if the others did. */
	public boolean mayRise() {
		return this.build.defaultLevel() > this.stored;
	}

	/**
	 * Returns the entry that raises the level for the builds of all members, if one is
	 * due.
	 */
	public @Nullable InternalRaftRequest due(List<Build> members) {
		int level = members.stream().mapToInt(Build::defaultLevel).min().orElse(0);
		return (level > this.stored) ? InternalRaftRequest.newBuilder().setFormatLevel(level).build() : null;
	}

	/**
	 * Whether a peer can take part in the cluster. Only the leader can tell that it is
	 * too new, since other members may not have applied the last rise yet.
	 */
	public boolean admits(Build peer, boolean leading) {
		return leading ? peer.supports(active()) : peer.maxLevel() >= this.stored;
	}

	/**
	 * Must be called before anything of a level is written to the log or the store, so
	 * that older builds refuse the directory. Any thread; can block on the disk.
	 * @throws UnsupportedFormatException if this build is too old for the level
	 */
	public void prepare(int level) {
		if (level > this.build.maxLevel()) {
			throw new UnsupportedFormatException("The cluster", level, "", this.build);
		}
		this.directory.accept(level);
	}

	/** Applies an entry of {@link #due}. */
	public void raise(int level, WriteBatch batch) {
		if (level > this.stored) {
			prepare(level);
			put(batch, level);
			this.stored = level;
			logger.info("The format level is {} now", level);
		}
	}

}
