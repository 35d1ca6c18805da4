package dev.kvserver.server.internal.store.mvcc.index;

import java.util.Arrays;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.TreeNode.Branch;
import dev.kvserver.server.internal.store.mvcc.index.TreeNode.Leaf;
import org.jspecify.annotations.Nullable;

/**
 * All keys in byte order. Each branch has the number and size of the live keys below it,
 * so counting the keys in a range takes O(log n), whereas etcd visits every key.
 * <p>
 * A persistent B+ tree. A {@code TreeIndex} is immutable, so readers need no lock. An
 * {@link Editor} creates the next version: it copies the nodes on the paths to changed
 * keys, each one once per edit, and shares all others. <pre>
 *                 branch  live [3, 2]  first keys [a, m]
 *                /                    \
 *    leaf a c† e g                leaf m p        († deleted, not yet compacted)
 *
 * below("m").keys() = 3    below("p").keys() = 3 + 1
 * </pre> Deleted keys remain until they are compacted, but are not counted. Each node
 * also knows the revision of its latest change, so a search for changes skips the nodes
 * that have none.
 */
public final class TreeIndex {

	static final int WIDTH = 64;

	private static final int SMALL = WIDTH / 4;

	/**
	 * This depth is enough for any number of keys, even if nodes are only a quarter full.
	 */
	private static final int MAX_DEPTH = 16;

	private static final TreeIndex EMPTY = new TreeIndex(new Leaf(new Object(), new KeyIndex[0], 0));

	private final TreeNode root;

	private TreeIndex(TreeNode root) {
		this.root = root;
	}

	public static TreeIndex empty() {
		return EMPTY;
	}

	TreeNode root() {
		return this.root;
	}

	/** The number of live keys. */
	public int live() {
		return this.root.live();
	}

	/**
	 * Returns a key's state, or {@code null} if the index does not contain the key. A
	 * deleted key remains in the index until it is compacted.
	 */
	public @Nullable KeyIndex get(byte[] key) {
		return find(this.root, key);
	}

	/** Returns a key's state, or {@code null} if the key is missing or deleted. */
	public @Nullable KeyIndex getLive(byte[] key) {
		KeyIndex found = get(key);
		return (found != null && found.isLive()) ? found : null;
	}

	private static @Nullable KeyIndex find(TreeNode from, byte[] key) {
		TreeNode node = from;
		while (node instanceof Branch branch) {
			node = branch.children[branch.childFor(key)];
		}
		Leaf leaf = (Leaf) node;
		int i = leaf.search(key);
		return (i >= 0) ? leaf.entries[i] : null;
	}

	/** The number of live keys in a range. A single key takes only one search. */
	public int count(KeyRange range) {
		if (range.isSingle()) {
			return (getLive(range.start()) != null) ? 1 : 0;
		}
		return count(range.start(), range.end());
	}

	/** The number of live keys in a range, 0 unless its end is after its start. */
	public int count(byte[] start, byte @Nullable [] end) {
		return extent(start, end, Integer.MAX_VALUE).keys();
	}

	/**
	 * The number of keys that a range had at an earlier revision, which must be neither
	 * compacted nor the revision of a running transaction.
	 */
	public int countAt(byte[] start, byte @Nullable [] end, long revision) {
		return countAt(this.root, start, end, revision);
	}

	/** A bound is {@code null} if it does not cut the node. */
	private static int countAt(TreeNode node, byte @Nullable [] start, byte @Nullable [] end, long revision) {
		boolean whole = start == null && end == null;
		if (whole && node.newest <= revision) {
			return node.live();
		}
		int count = 0;
		if (node instanceof Leaf leaf) {
			int last = (end != null) ? leaf.position(end) : leaf.size;
			for (int i = (start != null) ? leaf.position(start) : 0; i < last; i++) {
				count += leaf.entries[i].isLiveAt(revision) ? 1 : 0;
			}
			return count;
		}
		Branch branch = (Branch) node;
		int known = whole ? branch.pastCounts.at(revision) : PastCounts.UNKNOWN;
		if (known != PastCounts.UNKNOWN) {
			return known;
		}
		int first = (start != null) ? branch.childFor(start) : 0;
		int last = (end != null) ? branch.childFor(end) : branch.size - 1;
		for (int i = first; i <= last; i++) {
			count += countAt(branch.children[i], (i == first) ? start : null, (i == last) ? end : null, revision);
		}
		if (whole) {
			branch.pastCounts.put(revision, count);
		}
		return count;
	}

	/** The number and size of the first {@code maxKeys} live keys in a range. */
	public Extent extent(byte[] start, byte @Nullable [] end, int maxKeys) {
		Extent before = below(start);
		Extent upTo = (end != null) ? below(end) : new Extent(this.root.live(), this.root.bytes());
		if (upTo.keys() - before.keys() > maxKeys) {
			upTo = first(before.keys() + maxKeys);
		}
		return upTo.without(before);
	}

	/** The number and size of the live keys that sort before the given key. */
	Extent below(byte[] key) {
		int keys = 0;
		long bytes = 0;
		TreeNode node = this.root;
		while (node instanceof Branch branch) {
			int child = branch.childFor(key);
			for (int i = 0; i < child; i++) {
				keys += branch.live[i];
				bytes += branch.bytes[i];
			}
			node = branch.children[child];
		}
		Leaf leaf = (Leaf) node;
		int end = leaf.position(key);
		for (int i = 0; i < end; i++) {
			keys += leaf.entries[i].isLive() ? 1 : 0;
			bytes += leaf.entries[i].dataBytes();
		}
		return new Extent(keys, bytes);
	}

	/** The number and size of the first {@code keys} live keys, which must exist. */
	private Extent first(int keys) {
		int left = keys;
		long bytes = 0;
		TreeNode node = this.root;
		while (node instanceof Branch branch) {
			int child = 0;
			while (left > branch.live[child]) {
				left -= branch.live[child];
				bytes += branch.bytes[child++];
			}
			node = branch.children[child];
		}
		Leaf leaf = (Leaf) node;
		for (int i = 0; left > 0; i++) {
			left -= leaf.entries[i].isLive() ? 1 : 0;
			bytes += leaf.entries[i].dataBytes();
		}
		return new Extent(keys, bytes);
	}

	/**
	 * The number and size of live keys.
	 *
	 * @param keys the number of keys
	 * @param bytes the size of keys and values
	 */
	public record Extent(int keys, long bytes) {

		public static final Extent NONE = new Extent(0, 0);

		/**
		 * Subtracts a subset of these keys; returns {@link #NONE} if {@code part} is
		 * larger.
		 */
		Extent without(Extent part) {
			return (this.keys > part.keys) ? new Extent(this.keys - part.keys, this.bytes - part.bytes) : NONE;
		}

	}

	/** Iterates over all keys at or after {@code from}, including deleted ones. */
	public Cursor cursor(byte[] from) {
		return new Cursor(this.root, from, 1, false, 0);
	}

	/** Iterates over the live keys at or after {@code from}. */
	public Cursor liveCursor(byte[] from) {
		return new Cursor(this.root, from, 1, true, 0);
	}

	/**
	 * Iterates over the keys below {@code end} in descending order, including deleted
	 * ones.
	 * @param end {@code null} to begin with the last key
	 */
	public Cursor descendingCursor(byte @Nullable [] end) {
		return new Cursor(this.root, end, -1, false, 0);
	}

	/**
	 * Iterates over the keys at or after {@code from} that have changed in or after a
	 * revision, including deleted ones.
	 */
	public Cursor changedCursor(byte[] from, long revision) {
		return new Cursor(this.root, from, 1, false, revision);
	}

	/**
	 * Starts the next version of the tree. The editor is not thread-safe, and only one
	 * editor may be in use at a time.
	 */
	public Editor edit() {
		return new Editor(this.root);
	}

	/** Builds a tree with full nodes from keys in ascending order. */
	public static TreeIndex ofSorted(KeyIndex[] keys, int size) {
		Object owner = new Object();
		if (size == 0) {
			return EMPTY;
		}
		TreeNode[] level = new TreeNode[(size + WIDTH - 1) / WIDTH];
		for (int i = 0; i < level.length; i++) {
			KeyIndex[] entries = Arrays.copyOfRange(keys, i * WIDTH, Math.min(size, (i + 1) * WIDTH));
			level[i] = new Leaf(owner, entries, entries.length);
		}
		while (level.length > 1) {
			TreeNode[] above = new TreeNode[(level.length + WIDTH - 1) / WIDTH];
			for (int i = 0; i < above.length; i++) {
				above[i] = new Branch(owner,
						Arrays.copyOfRange(level, i * WIDTH, Math.min(level.length, (i + 1) * WIDTH)));
			}
			level = above;
		}
		return new TreeIndex(level[0]);
	}

	/**
	 * Creates the next version of a tree. The editor may change the nodes that it has
	 * copied until {@link #snapshot()} publishes them.
	 */
	public static final class Editor {

		private TreeNode root;

		private Object owner = new Object();

		/**
		 * The path to the current leaf: the branches and the positions of their children.
		 */
		private final Branch[] branches = new Branch[MAX_DEPTH];

		private final int[] positions = new int[MAX_DEPTH];

		private Editor(TreeNode root) {
			this.root = root;
		}

		public @Nullable KeyIndex get(byte[] key) {
			return find(this.root, key);
		}

		/** The current tree. Later edits copy its nodes again before changing them. */
		public TreeIndex snapshot() {
			// Clear the last path, which would otherwise retain keys that a compaction
			// removes.
			Arrays.fill(this.branches, null);
			this.owner = new Object();
			return new TreeIndex(this.root);
		}

		/** The current tree, only valid until the next edit. */
		public TreeIndex peek() {
			return new TreeIndex(this.root);
		}

		/** Adds a key, or replaces its state. */
		public void put(KeyIndex entry) {
			byte[] key = entry.key();
			int depth = 0;
			TreeNode node = this.root.editable(this.owner);
			this.root = node;
			while (node instanceof Branch branch) {
				int child = branch.childFor(key);
				branch.newest = Math.max(branch.newest, entry.modRevision());
				this.branches[depth] = branch;
				this.positions[depth++] = child;
				node = branch.children[child].editable(this.owner);
				branch.children[child] = node;
			}
			Leaf leaf = (Leaf) node;
			int at = leaf.search(key);
			if (at < 0) {
				update(depth, leaf, insert(leaf, -at - 1, entry));
				return;
			}
			int live = leaf.live;
			long bytes = leaf.bytes;
			leaf.replace(at, entry);
			if (live != leaf.live || bytes != leaf.bytes) {
				for (int level = 0; level < depth; level++) {
					this.branches[level].live[this.positions[level]] += leaf.live - live;
					this.branches[level].bytes[this.positions[level]] += leaf.bytes - bytes;
				}
			}
		}

		/** Inserts an entry; returns the new right part if the leaf was split. */
		private @Nullable Leaf insert(Leaf leaf, int at, KeyIndex entry) {
			if (leaf.size < WIDTH) {
				leaf.insert(at, entry);
				return null;
			}
			int keep = splitPoint(at);
			Leaf right = new Leaf(this.owner, Arrays.copyOfRange(leaf.entries, keep, WIDTH), WIDTH - keep);
			leaf.cut(keep);
			if (at <= keep && keep < WIDTH) {
				leaf.insert(at, entry);
			}
			else {
				right.insert(at - keep, entry);
			}
			return right;
		}

		/**
		 * Returns the position at which to split a full node. If the new entry goes at
		 * the end, the node stays full, so that inserting keys in ascending order leaves
		 * no half-empty nodes.
		 */
		private static int splitPoint(int at) {
			return (at == WIDTH) ? WIDTH : WIDTH / 2;
		}

		/** Updates the branches above a changed node. */
		private void update(int depth, TreeNode changed, @Nullable TreeNode splitOff) {
			TreeNode left = changed;
			TreeNode right = splitOff;
			for (int level = depth - 1; level >= 0; level--) {
				Branch branch = this.branches[level];
				int child = this.positions[level];
				branch.set(child, left);
				branch.setFirstKey(child, left.firstKey());
				right = (right != null) ? insert(branch, child + 1, right) : null;
				left = branch;
			}
			if (right != null) {
				this.root = new Branch(this.owner, new TreeNode[] { left, right });
			}
		}

		private @Nullable Branch insert(Branch branch, int at, TreeNode child) {
			if (branch.size < WIDTH) {
				branch.insert(at, child);
				return null;
			}
			branch.pastCounts = new PastCounts();
			int keep = splitPoint(at);
			if (keep == WIDTH) {
				return new Branch(this.owner, new TreeNode[] { child });
			}
			Branch right = new Branch(this.owner, Arrays.copyOfRange(branch.children, keep, WIDTH));
			branch.cut(keep);
			if (at <= keep) {
				branch.insert(at, child);
			}
			else {
				right.insert(at - keep, child);
			}
			return right;
		}

		/** Removes a key, if it exists. */
		public void remove(byte[] key) {
			if (get(key) == null) {
				return;
			}
			TreeNode next = remove(this.root, key);
			while (next instanceof Branch branch && branch.size == 1) {
				next = branch.children[0];
			}
			this.root = (next.size == 0) ? EMPTY.root : next;
		}

		private TreeNode remove(TreeNode node, byte[] key) {
			if (node instanceof Branch branch) {
				return removeBelow(branch, key);
			}
			Leaf leaf = (Leaf) node;
			int at = leaf.search(key);
			KeyIndex[] left = new KeyIndex[leaf.size - 1];
			System.arraycopy(leaf.entries, 0, left, 0, at);
			System.arraycopy(leaf.entries, at + 1, left, at, left.length - at);
			return new Leaf(this.owner, left, left.length);
		}

		private TreeNode removeBelow(Branch node, byte[] key) {
			int i = node.childFor(key);
			TreeNode next = remove(node.children[i], key);
			Branch branch = node.editable(this.owner);
			if (next.size == 0) {
				branch.remove(i);
				return branch;
			}
			branch.set(i, next);
			branch.setFirstKey(i, next.firstKey());
			joinIfSmall(branch, i);
			return branch;
		}

		/** Merges a small child with a neighbor if both fit into half a node. */
		private void joinIfSmall(Branch branch, int i) {
			if (branch.children[i].size > SMALL || branch.size < 2) {
				return;
			}
			int left = (i > 0) ? i - 1 : 0;
			TreeNode a = branch.children[left];
			TreeNode b = branch.children[left + 1];
			if (a.size + b.size > WIDTH / 2) {
				return;
			}
			branch.set(left, join(a, b));
			branch.remove(left + 1);
		}

		private TreeNode join(TreeNode a, TreeNode b) {
			if (a instanceof Leaf left && b instanceof Leaf right) {
				KeyIndex[] entries = Arrays.copyOf(left.entries, a.size + b.size);
				System.arraycopy(right.entries, 0, entries, a.size, b.size);
				return new Leaf(this.owner, entries, entries.length);
			}
			TreeNode[] children = Arrays.copyOf(((Branch) a).children, a.size + b.size);
			System.arraycopy(((Branch) b).children, 0, children, a.size, b.size);
			return new Branch(this.owner, children);
		}

	}

	/** Iterates over a tree in the order of the keys. Not thread-safe. */
	public static final class Cursor {

		/** 1 for ascending order, and -1 for descending order. */
		private final int step;

		private final boolean liveOnly;

		private final long minRevision;

		private final Branch[] branches = new Branch[MAX_DEPTH];

		private final int[] positions = new int[MAX_DEPTH];

		private int depth;

		private @Nullable Leaf leaf;

		private int position;

		private Cursor(TreeNode root, byte @Nullable [] from, int step, boolean liveOnly, long minRevision) {
			this.step = step;
			this.liveOnly = liveOnly;
			this.minRevision = minRevision;
			TreeNode node = root;
			while (node instanceof Branch branch) {
				int child = (from != null) ? branch.childFor(from) : branch.size - 1;
				push(branch, child);
				node = branch.children[child];
			}
			this.leaf = (Leaf) node;
			this.position = ((from != null) ? this.leaf.position(from) : this.leaf.size) + Math.min(0, step);
		}

		private void push(Branch branch, int child) {
			this.branches[this.depth] = branch;
			this.positions[this.depth] = child;
			this.depth++;
		}

		/** The next key, or {@code null} at the end. */
		public @Nullable KeyIndex next() {
			while (this.leaf != null) {
				while (this.position >= 0 && this.position < this.leaf.size) {
					KeyIndex entry = this.leaf.entries[this.position];
					this.position += this.step;
					if ((!this.liveOnly || entry.isLive()) && entry.modRevision() >= this.minRevision) {
						return entry;
					}
				}
				this.leaf = nextLeaf();
				this.position = (this.leaf == null || this.step > 0) ? 0 : this.leaf.size - 1;
			}
			return null;
		}

		private boolean isSkipped(Branch branch, int child) {
			return (this.liveOnly && branch.live[child] == 0) || branch.children[child].newest < this.minRevision;
		}

		/** Moves to the next leaf; returns {@code null} at the end. */
		private @Nullable Leaf nextLeaf() {
			while (this.depth > 0) {
				Branch branch = this.branches[this.depth - 1];
				int child = this.positions[this.depth - 1] + this.step;
				while (child >= 0 && child < branch.size && isSkipped(branch, child)) {
					child += this.step;
				}
				this.positions[this.depth - 1] = child;
				if (child < 0 || child == branch.size) {
					this.depth--;
				}
				else if (branch.children[child] instanceof Branch below) {
					push(below, (this.step > 0) ? -1 : below.size);
				}
				else {
					return (Leaf) branch.children[child];
				}
			}
			return null;
		}

	}

}
