package dev.kvserver.spring.boot.internal.codec;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import static java.io.ObjectStreamConstants.SC_BLOCK_DATA;
import static java.io.ObjectStreamConstants.SC_EXTERNALIZABLE;
import static java.io.ObjectStreamConstants.SC_WRITE_METHOD;
import static java.io.ObjectStreamConstants.TC_ARRAY;
import static java.io.ObjectStreamConstants.TC_BLOCKDATA;
import static java.io.ObjectStreamConstants.TC_BLOCKDATALONG;
import static java.io.ObjectStreamConstants.TC_CLASS;
import static java.io.ObjectStreamConstants.TC_CLASSDESC;
import static java.io.ObjectStreamConstants.TC_ENDBLOCKDATA;
import static java.io.ObjectStreamConstants.TC_ENUM;
import static java.io.ObjectStreamConstants.TC_LONGSTRING;
import static java.io.ObjectStreamConstants.TC_NULL;
import static java.io.ObjectStreamConstants.TC_OBJECT;
import static java.io.ObjectStreamConstants.TC_PROXYCLASSDESC;
import static java.io.ObjectStreamConstants.TC_REFERENCE;
import static java.io.ObjectStreamConstants.TC_STRING;
import static java.io.ObjectStreamConstants.baseWireHandle;

/**
 * Refuses a serialized value that would take too long to read, without creating any of
 * its objects.
 * <p>
 * A hash table hashes and compares its keys while it is read, and that cannot be
 * interrupted. A limit of the depth does not help: ten levels of a hundred references to
 * the same list are 5 KB, and take 100^10 steps. A filter of the JDK does not learn what
 * a reference points to. So this follows the grammar of the Java Object Serialization
 * Specification, chapter 6, and adds up steps:
 * <ul>
 * <li>An object takes one, and those of all that it refers to, for each reference.
 * <li>All keys of a hash table may collide, so each counts once for each other one. That
 * is paid when the table is read, and again only as a part of a key.
 * <li>A key must not lead to a cycle. But an object of the application that its content
 * refers back to is taken for an entity, which is hashed by its id in one step. That is
 * an assumption: a forged value can do the same with a class that hashes its content.
 * <li>Some classes keep a copy of an array or a string, which all their objects could
 * share. Their steps together have a lower limit, for the sake of the heap.
 * </ul>
 * This only holds if the JDK sees the same structure, so streams that it could read
 * differently are refused.
 */
final class DeserializationLimits {

	/** Keeps a value from overflowing the stack. */
	private static final int DEPTH_MAX = 100;

	private static final long STEPS_PER_BYTE_MAX = 2_000;

	private static final long STEPS_MAX = 200_000_000;

	private static final int BYTES_PER_STEP = 16;

	private static final long COPIED_STEPS_MAX = 2_000_000;

	private static final Pattern COPYING = Pattern
		.compile("java\\.((lang|math|net|sql)\\..*|util\\.(BitSet|Locale|Vector|.*ReferenceArray))");

	/** Tables that sort colliding keys, if they all have the same comparable class. */
	private static final Set<String> SORTING = Set.of("java.util.HashMap", "java.util.HashSet",
			"java.util.concurrent.ConcurrentHashMap");

	private static final Set<String> COMPARABLE = Set.of("java.lang.String", "java.lang.Integer", "java.lang.Long",
			"java.util.UUID");

	private static final Part NULL = new Part("", 1, false);

	private final DataInputStream in;

	private final long stepsMax;

	/** The parts and types that references can point to. */
	private final List<Object> handles = new ArrayList<>();

	private final Set<String> notRecords = new HashSet<>();

	private long copiedSteps;

	private long tableSteps;

	private DeserializationLimits(ByteString bytes) {
		this.in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
		this.stepsMax = Math.min(STEPS_MAX, STEPS_PER_BYTE_MAX * bytes.size());
	}

	/**
	 * Checks a value.
	 * @return the names of the classes that must not be records, since they are said to
	 * have more than their own fields, or are taken for entities
	 * @throws IllegalArgumentException if it is too expensive or invalid
	 */
	static Set<String> check(ByteString bytes) {
		DeserializationLimits cost = new DeserializationLimits(bytes);
		try {
			cost.skip(Integer.BYTES);
			cost.part(cost.in.readByte(), 0);
			return cost.notRecords;
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("The value does not follow the format of Java's serialization: " + ex,
					ex);
		}
	}

	private Part part(byte tag, int depth) throws IOException {
		limit(depth <= DEPTH_MAX, "is nested too deeply");
		return switch (tag) {
			case TC_NULL -> NULL;
			case TC_REFERENCE -> {
				Part part = referenced(Part.class);
				part.referenced = true;
				yield part;
			}
			case TC_STRING -> string(this.in.readUnsignedShort());
			case TC_LONGSTRING -> string(this.in.readLong());
			case TC_CLASS, TC_ENUM, TC_ARRAY, TC_OBJECT -> instance(tag, depth + 1);
			default -> throw new StreamCorruptedException("Unexpected type code " + tag);
		};
	}

	private <T> T referenced(Class<T> kind) throws IOException {
		int index = this.in.readInt() - baseWireHandle;
		expect(index >= 0 && index < this.handles.size() && kind.isInstance(this.handles.get(index)));
		return kind.cast(this.handles.get(index));
	}

	private Part string(long sizeBytes) throws IOException {
		this.in.mark(1);
		int first = this.in.read();
		this.in.reset();
		Part string = new Part("java.lang.String", 1 + skip(sizeBytes), false);
		string.objectType = sizeBytes > 0 && (first == 'L' || first == '[');
		this.handles.add(string);
		return string;
	}

	private Part instance(byte tag, int depth) throws IOException {
		Type type = type(depth);
		if (type == null) {
			throw new StreamCorruptedException("An object has no class");
		}
		int handle = this.handles.size();
		// What a reference to it means until it is complete.
		Part incomplete = new Part("", 1, !type.isOfApplication());
		this.handles.add(incomplete);
		Part part = new Part((tag == TC_OBJECT) ? type.name() : "", 1, false);
		switch (tag) {
			case TC_ENUM -> part(this.in.readByte(), depth);
			case TC_ARRAY -> readElements(part, type.name(), depth);
			case TC_OBJECT -> readData(part, type, depth);
			default -> {
				// A class has nothing but its type.
			}
		}
		if (incomplete.referenced && !incomplete.cyclic) {
			this.notRecords.add(type.name());
			return incomplete;
		}
		this.handles.set(handle, part);
		return part;
	}

	private @Nullable Type type(int depth) throws IOException {
		byte tag = this.in.readByte();
		if (tag == TC_NULL || tag == TC_REFERENCE) {
			return (tag == TC_NULL) ? null : referenced(Type.class);
		}
		limit(tag != TC_PROXYCLASSDESC, "has a proxy");
		limit(depth <= DEPTH_MAX, "is nested too deeply");
		expect(tag == TC_CLASSDESC);
		int handle = this.handles.size();
		this.handles.add("incomplete");
		String name = this.in.readUTF();
		skip(Long.BYTES);
		byte flags = this.in.readByte();
		int primitiveBytes = 0;
		int objects = 0;
		for (int fields = this.in.readShort(); fields > 0; fields--) {
			int sizeBytes = primitiveBytes((char) this.in.readByte());
			skip(this.in.readUnsignedShort());
			primitiveBytes += sizeBytes;
			if (sizeBytes == 0) {
				objects++;
				// The JDK decides by this string whether the field is an object.
				expect(part(this.in.readByte(), depth + 1).objectType);
			}
		}
		expect(this.in.readByte() == TC_ENDBLOCKDATA);
		Type type = new Type(name, flags, primitiveBytes, objects, COPYING.matcher(name).matches(), type(depth + 1));
		if ((flags & (SC_WRITE_METHOD | SC_EXTERNALIZABLE)) != 0 || type.parent() != null) {
			this.notRecords.add(name);
		}
		limit(type.levels() <= DEPTH_MAX, "is nested too deeply");
		this.handles.set(handle, type);
		return type;
	}

	/** Returns 0 for objects and arrays. */
	private static int primitiveBytes(char code) {
		return switch (code) {
			case 'B', 'Z' -> 1;
			case 'C', 'S' -> 2;
			case 'I', 'F' -> 4;
			case 'J', 'D' -> 8;
			default -> 0;
		};
	}

	private void readElements(Part array, String name, int depth) throws IOException {
		int length = this.in.readInt();
		expect(name.length() > 1 && name.charAt(0) == '[');
		limit(length <= this.in.available(), "has too large an array");
		int sizeBytes = (name.length() == 2) ? primitiveBytes(name.charAt(1)) : 0;
		add(array, skip((long) length * sizeBytes));
		readParts(array, (sizeBytes == 0) ? length : 0, depth);
	}

	private void readParts(Part owner, int count, int depth) throws IOException {
		for (int i = 0; i < count; i++) {
			add(owner, part(this.in.readByte(), depth));
		}
	}

	private void readData(Part object, Type type, int depth) throws IOException {
		if ((type.flags() & SC_EXTERNALIZABLE) != 0) {
			expect((type.flags() & SC_BLOCK_DATA) != 0);
			readOwnData(object, depth);
		}
		else {
			readFields(object, type, depth);
		}
	}

	private void readFields(Part object, Type type, int depth) throws IOException {
		Type parent = type.parent();
		if (parent != null) {
			readFields(object, parent, depth + 1);
		}
		long stepsBefore = object.steps;
		// The only field of the serial form of List.of, Set.of and Map.of says which.
		boolean tagged = type.name().equals("java.util.CollSer");
		expect(!tagged || type.primitiveBytes() == Integer.BYTES);
		int tag = tagged ? this.in.readInt() & 0xff : 0;
		add(object, skip(tagged ? 0 : type.primitiveBytes()));
		readParts(object, type.objects(), depth);
		if ((type.flags() & SC_WRITE_METHOD) != 0) {
			List<Part> parts = readOwnData(object, depth);
			int partsPerKey = switch (type.name()) {
				case "java.util.HashSet" -> 1;
				case "java.util.HashMap", "java.util.Hashtable", "java.util.concurrent.ConcurrentHashMap" -> 2;
				case "java.util.CollSer" -> (tag == 2 || tag == 3) ? tag - 1 : 0;
				default -> 0;
			};
			if (partsPerKey > 0) {
				addCollisions(object, type.name(), parts, partsPerKey);
			}
		}
		this.copiedSteps += type.copying() ? object.steps - stepsBefore : 0;
		limit(this.copiedSteps <= COPIED_STEPS_MAX, "could take too much memory to read");
	}

	/** Reads what a class writes itself, and returns the objects in it. */
	private List<Part> readOwnData(Part owner, int depth) throws IOException {
		List<Part> parts = new ArrayList<>();
		for (byte tag = this.in.readByte(); tag != TC_ENDBLOCKDATA; tag = this.in.readByte()) {
			if (tag == TC_BLOCKDATA || tag == TC_BLOCKDATALONG) {
				add(owner, skip((tag == TC_BLOCKDATA) ? this.in.readUnsignedByte() : this.in.readInt()));
			}
			else {
				Part part = part(tag, depth);
				add(owner, part);
				parts.add(part);
			}
		}
		return parts;
	}

	private void addCollisions(Part table, String name, List<Part> parts, int partsPerKey) {
		long steps = 0;
		boolean sorted = SORTING.contains(name);
		for (int i = 0; i < parts.size(); i += partsPerKey) {
			Part key = parts.get(i);
			limit(!key.cyclic, "has a cycle in a key of a map or an element of a set");
			steps = limited(steps + key.steps + key.collisionSteps);
			// A table has one null at most. Two of them end a ConcurrentHashMap.
			sorted &= key.equals(NULL) || (COMPARABLE.contains(key.name) && key.name.equals(parts.get(0).name));
		}
		steps *= sorted ? 1 : parts.size() / partsPerKey;
		this.tableSteps = limited(this.tableSteps + steps);
		table.collisionSteps += steps;
	}

	private void add(Part owner, Part part) {
		owner.cyclic |= part.cyclic;
		add(owner, part.steps);
		owner.collisionSteps += part.collisionSteps;
	}

	private void add(Part owner, long steps) {
		owner.steps = limited(owner.steps + steps);
	}

	private long limited(long steps) {
		limit(steps <= this.stepsMax, "could take too long to read, since it has too many references to the "
				+ "same objects, or too many complex keys in a map or a set");
		return steps;
	}

	/** Returns the steps for these bytes. */
	private long skip(long sizeBytes) throws IOException {
		expect(sizeBytes >= 0 && sizeBytes <= this.in.available());
		this.in.skipNBytes(sizeBytes);
		return sizeBytes / BYTES_PER_STEP;
	}

	private static void expect(boolean valid) throws StreamCorruptedException {
		if (!valid) {
			throw new StreamCorruptedException("Unexpected data");
		}
	}

	private static void limit(boolean within, String otherwise) {
		if (!within) {
			throw new IllegalArgumentException("The value " + otherwise);
		}
	}

	/** A class as the stream describes it. */
	private record Type(String name, byte flags, int primitiveBytes, int objects, boolean copying,
			@Nullable Type parent) {

		int levels() {
			return (this.parent != null) ? this.parent.levels() + 1 : 1;
		}

		boolean isOfApplication() {
			return !this.name.startsWith("[") && !this.name.startsWith("java.")
					&& !this.name.startsWith("org.springframework.")
					&& (this.parent == null || this.parent.isOfApplication());
		}

	}

	/** An object, an array or a string, with all that it refers to. */
	private static final class Part {

		/** That of its class, or empty if that does not matter. */
		private final String name;

		private long steps;

		/** The further steps to compare it, for the hash tables in it. */
		private long collisionSteps;

		private boolean cyclic;

		private boolean referenced;

		/** Whether it is a string that begins like the type of an object or array. */
		private boolean objectType;

		Part(String name, long steps, boolean cyclic) {
			this.name = name;
			this.steps = steps;
			this.cyclic = cyclic;
		}

	}

}
