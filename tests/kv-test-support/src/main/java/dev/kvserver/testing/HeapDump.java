package dev.kvserver.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.sun.management.HotSpotDiagnosticMXBean;
import org.netbeans.lib.profiler.heap.FieldValue;
import org.netbeans.lib.profiler.heap.Heap;
import org.netbeans.lib.profiler.heap.HeapFactory;
import org.netbeans.lib.profiler.heap.Instance;
import org.netbeans.lib.profiler.heap.JavaClass;
import org.netbeans.lib.profiler.heap.ObjectFieldValue;

/**
 * The reachable objects of a JVM at one moment, in a temporary file. NetBeans' profiler
 * reads the file.
 */
final class HeapDump implements AutoCloseable {

	private static final int MAX_PATH_LENGTH = 25;

	private final Path directory;

	private final Heap heap;

	private HeapDump(Path directory, Heap heap) {
		this.directory = directory;
		this.heap = heap;
	}

	/** Collects the garbage of this JVM or another one, and dumps its heap. Blocks. */
	static HeapDump of(long pid) {
		try {
			Path directory = Files.createTempDirectory("kv-heap-");
			Path file = directory.resolve("heap.hprof");
			if (pid == ProcessHandle.current().pid()) {
				ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpHeap(file.toString(), true);
			}
			else {
				dumpOther(pid, file);
			}
			return new HeapDump(directory, HeapFactory.createHeap(file.toFile()));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static void dumpOther(long pid, Path file) throws IOException {
		ChildProcess.Result result = ChildProcess
			.of(ChildProcess.jdkTool("jcmd"), "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "GC.heap_dump",
					'"' + file.toString() + '"')
			.run();
		if (result.exit() != 0 || !Files.exists(file)) {
			Files.delete(file.getParent());
			throw new AssertionError("The heap of process " + pid + " could not be dumped: " + result.output());
		}
	}

	/** The size of all objects. A dump counts eight bytes for each reference. */
	long liveBytes() {
		return this.heap.getSummary().getTotalLiveBytes();
	}

	/** The loaded classes whose names begin with a prefix. */
	List<JavaClass> classesIn(String prefix) {
		return list(JavaClass.class, this.heap.getAllClasses()).stream()
			.filter((type) -> type.getName().startsWith(prefix))
			.toList();
	}

	/**
	 * A class and its subclasses, in all class loaders that have loaded it. The list is
	 * empty if none has.
	 * @throws IllegalArgumentException if there is no such class, for example after a
	 * rename
	 */
	List<JavaClass> classesOf(String name) {
		List<JavaClass> copies = classesIn(name).stream().filter((type) -> type.getName().equals(name)).toList();
		if (copies.isEmpty() && HeapDump.class.getResource("/" + name.replace('.', '/') + ".class") == null) {
			throw new IllegalArgumentException("There is no class " + name);
		}
		return copies.stream()
			.flatMap((type) -> Stream.concat(Stream.of(type), list(JavaClass.class, type.getSubClasses()).stream()))
			.toList();
	}

	List<Instance> instancesOf(String name) {
		return classesOf(name).stream().flatMap((type) -> instances(type).stream()).toList();
	}

	static List<Instance> instances(JavaClass type) {
		return list(Instance.class, type.getInstances());
	}

	/** The fields of an object that refer to other objects. */
	static List<ObjectFieldValue> references(Instance object) {
		return list(FieldValue.class, object.getFieldValues()).stream()
			.filter((field) -> field instanceof ObjectFieldValue reference && reference.getInstance() != null)
			.map(ObjectFieldValue.class::cast)
			.toList();
	}

	/**
	 * Reads a number by the names of the fields that lead to it.
	 * @throws IllegalArgumentException if a field is missing, for example after a rename
	 */
	static long number(Instance object, String... fields) {
		Object value = object;
		for (String field : fields) {
			value = ((Instance) value).getValueOfField(field);
			if (value == null) {
				throw new IllegalArgumentException(object.getJavaClass().getName() + " has no " + List.of(fields));
			}
		}
		return ((Number) value).longValue();
	}

	/**
	 * Describes the shortest chain of references that keeps an object alive. It ends with
	 * the kind of the root, such as the frame of a thread that is still using the object.
	 * Each field is named once, since a linked list would fill the description.
	 */
	String pathToRoot(Instance object) {
		Set<String> path = new LinkedHashSet<>(List.of(name(object.getJavaClass())));
		Instance held = object;
		while (!held.isGCRoot() && held.getNearestGCRootPointer() != null && path.size() < MAX_PATH_LENGTH) {
			Instance holder = held.getNearestGCRootPointer();
			path.add(name(holder.getJavaClass()) + fieldOf(holder, held));
			held = holder;
		}
		path.add(held.isGCRoot() ? "(" + this.heap.getGCRoot(held).getKind() + ")" : "...");
		return String.join(" <- ", path);
	}

	private static String fieldOf(Instance holder, Instance held) {
		return references(holder).stream()
			.filter((field) -> field.getInstance().equals(held))
			.map((field) -> "." + field.getField().getName())
			.findFirst()
			.orElse("");
	}

	/**
	 * Describes the classes whose objects take the most memory, and who holds the arrays.
	 */
	String largestClasses() {
		String classes = classesIn("").stream()
			.sorted(Comparator.comparingLong(JavaClass::getAllInstancesSize).reversed())
			.limit(6)
			.map((type) -> "%d KB in %d %s".formatted(type.getAllInstancesSize() >> 10, type.getInstancesCount(),
					name(type)))
			.collect(Collectors.joining(", ", "It has ", ". Arrays are held by:"));
		return classes + instancesOf("byte[]").stream()
			.filter((array) -> array.getSize() > 4_000)
			.collect(Collectors.groupingBy(this::pathToRoot, Collectors.summingLong(Instance::getSize)))
			.entrySet()
			.stream()
			.sorted(Map.Entry.<String, Long>comparingByValue().reversed())
			.limit(6)
			.map((path) -> "%n  %d KB: %s".formatted(path.getValue() >> 10, path.getKey()))
			.collect(Collectors.joining());
	}

	static String name(JavaClass type) {
		return type.getName().substring(type.getName().lastIndexOf('.') + 1);
	}

	/** The library's collections have no type arguments. */
	private static <T> List<T> list(Class<T> type, Collection<?> elements) {
		return elements.stream().map(type::cast).toList();
	}

	/** Windows cannot delete a file while it is mapped into memory. */
	@Override
	public void close() {
		try (Stream<Path> files = Files.walk(this.directory)) {
			files.sorted(Comparator.reverseOrder())
				.map(Path::toFile)
				.filter((file) -> !file.delete())
				.forEach(File::deleteOnExit);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
