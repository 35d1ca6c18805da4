package dev.kvserver.spring.session.generated;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/** What a program has observed. Thread-safe. */
final class Trace {

	/** Bound while a thread runs steps, so that their listeners add to the trace. */
	static final ScopedValue<Trace> CURRENT = ScopedValue.newInstance();

	private final Set<Op> words;

	private final List<String> lines = new ArrayList<>();

	private final Map<String, String> ids = new HashMap<>();

	private int steps;

	Trace(Set<Op> words) {
		this.words = words;
	}

	boolean uses(Op op) {
		return this.words.contains(op);
	}

	synchronized void add(String line) {
		this.lines.add(line);
	}

	/** Numbers the ids in the order in which they appear. */
	synchronized String alias(@Nullable String id) {
		return (id != null) ? this.ids.computeIfAbsent(id, (key) -> "#" + (this.ids.size() + 1)) : "none";
	}

	synchronized void beginStep() {
		this.steps++;
	}

	/** Returns a value that no other step has. */
	synchronized String newValue() {
		return "v" + this.steps;
	}

	synchronized List<String> lines() {
		return List.copyOf(this.lines);
	}

}
