package dev.kvserver.server.internal.store.mvcc.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A node of a {@link TreeIndex}: a leaf or a branch. Only the editor that owns it may
 * change it.
 * <p>
 * Neighboring keys often have a common prefix, and each key comparison accesses a
 * different memory location. A node therefore stores the length of its keys' common
 * prefix, and the next eight bytes of each key as a number. Full keys are only compared
 * if their numbers are equal: <pre>
 * keys     registry/pods/a   registry/pods/ab   registry/pods/web-1
 * prefix   14 bytes
 * numbers  "a"               "ab"               "web-1"
 * </pre>
 */
abstract sealed class TreeNode permits TreeNode.Leaf, TreeNode.Branch {

	private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

	private static final byte[] NONE = {};

	final Object owner;

	int size;

	/** No key below this node has changed after this revision. */
	long newest;

	/** A key that begins with the common prefix. */
	private byte[] prefixKey = NONE;

	private int prefixBytes;

	private long[] numbers;

	/**
	 * Whether this node may change the {@code numbers} array. A copied node shares the
	 * array with the original until a key is inserted.
	 */
	private boolean ownsNumbers;

	TreeNode(Object owner, int size) {
		this.owner = owner;
		this.size = size;
		this.numbers = new long[size];
		this.ownsNumbers = true;
	}

	TreeNode(Object owner, TreeNode copied) {
		this.owner = owner;
		this.size = copied.size;
		this.newest = copied.newest;
		this.prefixKey = copied.prefixKey;
		this.prefixBytes = copied.prefixBytes;
		this.numbers = copied.numbers;
	}

	abstract byte[] key(int i);

	/** The position of a key, or {@code -i - 1} if it would be inserted at {@code i}. */
	final int search(byte[] key) {
		int differs = Arrays.mismatch(this.prefixKey, 0, this.prefixBytes, key, 0,
				Math.min(this.prefixBytes, key.length));
		if (differs >= 0) {
			boolean first = differs == key.length || Byte.compareUnsigned(key[differs], this.prefixKey[differs]) < 0;
			return first ? -1 : -this.size - 1;
		}
		long number = number(key);
		int low = 0;
		int high = this.size - 1;
		while (low <= high) {
			int mid = (low + high) >>> 1;
			int order = Long.compareUnsigned(this.numbers[mid], number);
			if (order == 0) {
				order = Arrays.compareUnsigned(key(mid), key);
			}
			if (order == 0) {
				return mid;
			}
			if (order < 0) {
				low = mid + 1;
			}
			else {
				high = mid - 1;
			}
		}
		return -low - 1;
	}

	/** The position of the first key that is not below the given one. */
	final int position(byte[] key) {
		int at = search(key);
		return (at >= 0) ? at : -at - 1;
	}

	/** The eight bytes after the common prefix, padded with zeros. */
	private long number(byte[] key) {
		if (key.length - this.prefixBytes >= Long.BYTES) {
			return (long) LONG.get(key, this.prefixBytes);
		}
		long number = 0;
		for (int i = this.prefixBytes; i < key.length; i++) {
			number |= (key[i] & 0xffL) << (Long.SIZE - Byte.SIZE * (1 + i - this.prefixBytes));
		}
		return number;
	}

	/** Updates the prefix and all numbers. */
	final void updateNumbers() {
		this.prefixKey = (this.size > 0) ? key(0) : NONE;
		this.prefixBytes = prefixBytes();
		if (!this.ownsNumbers || this.numbers.length < this.size) {
			this.numbers = new long[this.size];
			this.ownsNumbers = true;
		}
		for (int i = 0; i < this.size; i++) {
			this.numbers[i] = number(key(i));
		}
	}

	/**
	 * The length of the prefix that all keys share. Since the keys are sorted, comparing
	 * the first and the last key is enough.
	 */
	private int prefixBytes() {
		if (this.size == 0) {
			return 0;
		}
		int differs = Arrays.mismatch(key(0), key(this.size - 1));
		return (differs >= 0) ? differs : key(0).length;
	}

	/** Updates the prefix and the numbers after an insertion. */
	final void updateInserted(int at) {
		if (prefixBytes() != this.prefixBytes) {
			updateNumbers();
			return;
		}
		long[] before = this.numbers;
		if (!this.ownsNumbers || before.length < this.size) {
			this.numbers = Arrays.copyOf(before, Math.min(TreeIndex.WIDTH, this.size + this.size / 4 + 4));
			this.ownsNumbers = true;
		}
		System.arraycopy(before, at, this.numbers, at + 1, this.size - 1 - at);
		this.numbers[at] = number(key(at));
	}

	/** The number of live keys. */
	abstract int live();

	/** The size of live keys and their values in bytes. */
	abstract long bytes();

	abstract byte[] firstKey();

	/** Returns this node if the editor owns it, otherwise a copy that it owns. */
	abstract TreeNode editable(Object editor);

	/** Keys in order, with their states. */
	static final class Leaf extends TreeNode {

		KeyIndex[] entries;

		int live;

		long bytes;

		Leaf(Object owner, KeyIndex[] entries, int size) {
			super(owner, size);
			this.entries = entries;
			for (int i = 0; i < size; i++) {
				count(entries[i], 1);
			}
			updateNumbers();
		}

		private Leaf(Object owner, Leaf copied) {
			super(owner, copied);
			this.entries = Arrays.copyOf(copied.entries, copied.size);
			this.live = copied.live;
			this.bytes = copied.bytes;
		}

		@Override
		Leaf editable(Object editor) {
			return (this.owner == editor) ? this : new Leaf(editor, this);
		}

		@Override
		int live() {
			return this.live;
		}

		@Override
		long bytes() {
			return this.bytes;
		}

		private void count(KeyIndex entry, int times) {
			this.newest = Math.max(this.newest, entry.modRevision());
			if (entry.isLive()) {
				this.live += times;
				this.bytes += (long) times * entry.dataBytes();
			}
		}

		@Override
		byte[] firstKey() {
			return this.entries[0].key();
		}

		@Override
		byte[] key(int i) {
			return this.entries[i].key();
		}

		void insert(int at, KeyIndex entry) {
			if (this.size == this.entries.length) {
				int capacity = Math.min(TreeIndex.WIDTH, this.size + this.size / 4 + 4);
				this.entries = Arrays.copyOf(this.entries, capacity);
			}
			System.arraycopy(this.entries, at, this.entries, at + 1, this.size - at);
			this.entries[at] = entry;
			this.size++;
			count(entry, 1);
			updateInserted(at);
		}

		void replace(int at, KeyIndex entry) {
			count(this.entries[at], -1);
			this.entries[at] = entry;
			count(entry, 1);
		}

		/** Keeps only the first entries. */
		void cut(int keep) {
			for (int i = keep; i < this.size; i++) {
				count(this.entries[i], -1);
			}
			this.entries = Arrays.copyOf(this.entries, keep);
			this.size = keep;
			updateNumbers();
		}

	}

	/**
	 * Children in order, each with its first key and the number and size of its live
	 * keys.
	 */
	static final class Branch extends TreeNode {

		TreeNode[] children;

		byte[][] firstKeys;

		int[] live;

		long[] bytes;

		/**
		 * Shared with the copies of this branch, since a write does not change the past.
		 * Must be replaced when keys move to another branch.
		 */
		PastCounts pastCounts;

		Branch(Object owner, TreeNode[] children) {
			super(owner, children.length);
			this.pastCounts = new PastCounts();
			this.children = children;
			this.firstKeys = new byte[children.length][];
			this.live = new int[children.length];
			this.bytes = new long[children.length];
			for (int i = 0; i < children.length; i++) {
				this.firstKeys[i] = children[i].firstKey();
				set(i, children[i]);
			}
			updateNumbers();
		}

		private Branch(Object owner, Branch copied) {
			super(owner, copied);
			this.pastCounts = copied.pastCounts;
			this.children = Arrays.copyOf(copied.children, copied.size);
			this.firstKeys = Arrays.copyOf(copied.firstKeys, copied.size);
			this.live = Arrays.copyOf(copied.live, copied.size);
			this.bytes = Arrays.copyOf(copied.bytes, copied.size);
		}

		@Override
		Branch editable(Object editor) {
			return (this.owner == editor) ? this : new Branch(editor, this);
		}

		@Override
		int live() {
			int sum = 0;
			for (int i = 0; i < this.size; i++) {
				sum += this.live[i];
			}
			return sum;
		}

		@Override
		long bytes() {
			long sum = 0;
			for (int i = 0; i < this.size; i++) {
				sum += this.bytes[i];
			}
			return sum;
		}

		@Override
		byte[] firstKey() {
			return this.firstKeys[0];
		}

		@Override
		byte[] key(int i) {
			return this.firstKeys[i];
		}

		/**
		 * The last child with a first key at or below {@code key}, or the first child.
		 */
		int childFor(byte[] key) {
			int at = search(key);
			return (at >= 0) ? at : Math.max(0, -at - 2);
		}

		/** Updates the first key of a child, if it has changed. */
		void setFirstKey(int i, byte[] key) {
			if (this.firstKeys[i] != key) {
				this.firstKeys[i] = key;
				updateNumbers();
			}
		}

		final void set(int i, TreeNode child) {
			this.children[i] = child;
			this.live[i] = child.live();
			this.bytes[i] = child.bytes();
			this.newest = Math.max(this.newest, child.newest);
		}

		void insert(int at, TreeNode child) {
			if (this.size == this.children.length) {
				int capacity = Math.min(TreeIndex.WIDTH, this.size + this.size / 4 + 4);
				this.children = Arrays.copyOf(this.children, capacity);
				this.firstKeys = Arrays.copyOf(this.firstKeys, capacity);
				this.live = Arrays.copyOf(this.live, capacity);
				this.bytes = Arrays.copyOf(this.bytes, capacity);
			}
			System.arraycopy(this.children, at, this.children, at + 1, this.size - at);
			System.arraycopy(this.firstKeys, at, this.firstKeys, at + 1, this.size - at);
			System.arraycopy(this.live, at, this.live, at + 1, this.size - at);
			System.arraycopy(this.bytes, at, this.bytes, at + 1, this.size - at);
			this.size++;
			this.firstKeys[at] = child.firstKey();
			set(at, child);
			updateInserted(at);
		}

		/** Keeps only the first children. */
		void cut(int keep) {
			this.children = Arrays.copyOf(this.children, keep);
			this.firstKeys = Arrays.copyOf(this.firstKeys, keep);
			this.live = Arrays.copyOf(this.live, keep);
			this.bytes = Arrays.copyOf(this.bytes, keep);
			this.size = keep;
			updateNumbers();
		}

		void remove(int at) {
			System.arraycopy(this.children, at + 1, this.children, at, this.size - at - 1);
			System.arraycopy(this.firstKeys, at + 1, this.firstKeys, at, this.size - at - 1);
			System.arraycopy(this.live, at + 1, this.live, at, this.size - at - 1);
			System.arraycopy(this.bytes, at + 1, this.bytes, at, this.size - at - 1);
			cut(this.size - 1);
		}

	}

}
