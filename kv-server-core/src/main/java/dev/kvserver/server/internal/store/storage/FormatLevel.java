package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * The active format level, which determines the formats that the members write. It is
 * part of the replicated state, and never decreases. The apply thread changes it, and any
 * thread can read it.
 * <p>
 * An upgrade can skip releases, so a build cannot tell by itself which level the previous
 * deployment reads. A deployment that supports a level above the active level therefore
 * records a note with its build in the replicated state. Only a later deployment with a
 * different version raises the active level to the noted level.
 */
public final class FormatLevel {

	/** The key in {@link Bucket#META}. It is absent at the first level. */
	public static final String NAME = "kvserverFormatLevel";

	private static final Logger logger = LoggerFactory.getLogger(FormatLevel.class);

	private static final byte[] KEY = NAME.getBytes(StandardCharsets.US_ASCII);

	private static final byte[] NOTED_KEY = "kvserverNotedBuild".getBytes(StandardCharsets.US_ASCII);

	/** The version that is noted for a new store, which has no previous deployment. */
	private static final String NO_VERSION = "none";

	private final Build build;

	private final IntConsumer directory;

	private volatile int stored;

	/**
	 * The noted build: the deployed build with the lowest maximum level. It only matters
	 * if that level is above the active level.
	 */
	private volatile Build noted;

	/**
	 * Whether the "format level stays" warning has been logged. Used by {@link #due}.
	 */
	private boolean reported;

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
		this.noted = decode(storage.get(Bucket.META, NOTED_KEY));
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
	 * Returns the level in which to write. A new store uses the build's lowest level.
	 */
	public int active() {
		return Math.max(this.stored, this.build.minLevel());
	}

	/** Whether {@link #due} can return an entry. */
	public boolean mayChange() {
		return Math.max(this.build.maxLevel(), this.noted.maxLevel()) > this.stored;
	}

	/**
	 * Returns the next entry that raises the level or notes a build, if one is due.
	 * Called by one thread.
	 * @param members the builds of all members
	 * @param allowed the level that the options allow regardless of the previous
	 * deployment, 0 for none
	 * @param fresh whether these members have just created the store
	 */
	public @Nullable InternalRaftRequest due(List<Build> members, int allowed, boolean fresh) {
		Build before = this.noted;
		int wanted = members.stream().mapToInt(Build::defaultLevel).min().orElseThrow();
		int readable = members.stream().anyMatch((each) -> each.version().equals(before.version())) ? 0
				: before.maxLevel();
		int level = Math.min(wanted, Math.max(active(), Math.max(allowed, readable)));
		if (level > this.stored) {
			return InternalRaftRequest.newBuilder().setFormatLevel(level).build();
		}
		Build least = Collections.min(members, Comparator.comparingInt(Build::maxLevel));
		// A note is kept until its level is active, unless a rollback makes it untrue.
		if ((before.maxLevel() > this.stored) ? least.maxLevel() < before.maxLevel() : least.maxLevel() > this.stored) {
			String note = (fresh ? new Build(NO_VERSION, 0, 0, least.maxLevel()) : least).encode();
			return InternalRaftRequest.newBuilder().setNotedBuild(note).build();
		}
		if (wanted > this.stored && !this.reported && logger.isWarnEnabled()) {
			this.reported = true;
			logger
				.warn("The format level stays at {}, so that you can go back to the previous deployment. To raise it, "
						+ "set 'kv.server.max-format-level={}' (etcd: --max-format-level). "
						+ "A later release can need that", this.stored, wanted);
		}
		return null;
	}

	/**
	 * Whether a peer can take part in the cluster. Only the leader can tell that the peer
	 * is too new, since other members may not have applied the latest level increase yet.
	 */
	public boolean admits(Build peer, boolean leading) {
		return leading ? peer.supports(active()) : peer.maxLevel() >= this.stored;
	}

	/**
	 * Records a level in the data directory, so that older builds reject the directory.
	 * Must be called before any data in that level's format is written to the log or the
	 * store. Any thread; can block on the disk.
	 * @throws UnsupportedFormatException if this build is too old for the level
	 */
	public void prepare(int level) {
		if (level > this.build.maxLevel()) {
			throw new UnsupportedFormatException("The cluster", level, "", this.build);
		}
		this.directory.accept(level);
	}

	/**
	 * Applies an entry that {@link #due} created. Returns {@code false} for any other
	 * entry.
	 */
	public boolean apply(InternalRaftRequest request, WriteBatch batch) {
		if (request.hasNotedBuild()) {
			byte[] note = request.getNotedBuildBytes().toByteArray();
			batch.put(Bucket.META, NOTED_KEY, note);
			this.noted = decode(note);
			return true;
		}
		int level = request.getFormatLevel();
		if (level > this.stored) {
			prepare(level);
			put(batch, level);
			this.stored = level;
			logger.info("The format level is {} now", level);
		}
		return level != 0;
	}

	private static Build decode(byte @Nullable [] encoded) {
		Build found = (encoded != null) ? Build.decode(new String(encoded, StandardCharsets.UTF_8)) : null;
		return (found != null) ? found : new Build(NO_VERSION, 0, 0, 0);
	}

}
