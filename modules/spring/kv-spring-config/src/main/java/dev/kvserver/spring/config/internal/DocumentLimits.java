package dev.kvserver.spring.config.internal;

import java.io.IOException;
import java.util.Properties;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Limits the expanded size of a document, before Spring Boot reads it. Spring Boot trusts
 * its files and has no limit. But a node takes a hundred times the memory of its text, an
 * alias repeats any number of nodes, and each property repeats the names of its parents.
 * So a few lines can fill the heap or the stack.
 */
final class DocumentLimits {

	private static final int MAX_NODES = 50_000;

	private static final int MAX_DEPTH = 50;

	private static final int MAX_CHARACTERS = 8_000_000;

	private final String key;

	private long nodes;

	private long characters;

	private DocumentLimits(String key) {
		this.key = key;
	}

	/**
	 * Checks the YAML documents in a key.
	 * @throws KvConfigException if they are too large
	 */
	static void checkYaml(String key, ByteString value) {
		YamlNodes.check(key, value);
	}

	/**
	 * Checks the properties in a key, as text or as XML.
	 * @throws KvConfigException if they are too large
	 */
	static void checkProperties(String key, ByteString value) throws IOException {
		Properties counter = new DocumentLimits(key).new Counter();
		if (key.endsWith(".xml")) {
			counter.loadFromXML(value.newInput());
		}
		else {
			counter.load(value.newInput());
		}
	}

	private void add(long addedNodes, int depth, long addedCharacters) {
		this.nodes += addedNodes;
		this.characters += addedCharacters;
		if (this.nodes > MAX_NODES || depth > MAX_DEPTH || this.characters > MAX_CHARACTERS) {
			throw KvConfigException.unreadable(this.key, "with its aliases and lists, it has more than " + MAX_NODES
					+ " nodes, " + MAX_DEPTH + " levels or " + MAX_CHARACTERS + " characters");
		}
	}

	/** A separate class, since an application may lack SnakeYAML. */
	private static final class YamlNodes {

		static void check(String key, ByteString value) {
			LoaderOptions options = new LoaderOptions();
			options.setMaxAliasesForCollections(MAX_NODES);
			// Count the parser events first: they are streamed, whereas composing the
			// nodes keeps all of them in memory.
			DocumentLimits written = new DocumentLimits(key);
			for (Event event : new Yaml(options).parse(new UnicodeReader(value.newInput()))) {
				written.add((event instanceof NodeEvent) ? 1 : 0, 0, 0);
			}
			DocumentLimits expanded = new DocumentLimits(key);
			new Yaml(options).composeAll(new UnicodeReader(value.newInput()))
				.forEach((root) -> count(expanded, root, 0, 0));
		}

		private static void count(DocumentLimits limits, Node node, int depth, long nameLength) {
			limits.add(1, depth, nameLength + ((node instanceof ScalarNode scalar) ? scalar.getValue().length() : 0));
			if (node instanceof SequenceNode sequence) {
				sequence.getValue().forEach((element) -> count(limits, element, depth + 1, nameLength));
			}
			else if (node instanceof MappingNode mapping) {
				for (NodeTuple tuple : mapping.getValue()) {
					long before = limits.characters;
					count(limits, tuple.getKeyNode(), depth + 1, 0);
					count(limits, tuple.getValueNode(), depth + 1, nameLength + limits.characters - before);
				}
			}
		}

	}

	/** Counts properties instead of keeping them. */
	@SuppressWarnings("serial") // it is never serialized
	private final class Counter extends Properties {

		/** Spring Boot makes a property of each element in {@code name[]=a,b}. */
		@Override
		public synchronized @Nullable Object put(Object name, Object value) {
			String text = value.toString();
			long elements = 1 + (name.toString().contains("[]") ? text.chars().filter((c) -> c == ',').count() : 0);
			add(elements, 0, elements * name.toString().length() + text.length());
			return null;
		}

	}

}
