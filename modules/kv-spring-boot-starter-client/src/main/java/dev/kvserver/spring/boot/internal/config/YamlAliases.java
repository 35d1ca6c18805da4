package dev.kvserver.spring.boot.internal.config;

import com.google.protobuf.ByteString;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Limits what the aliases of a YAML document expand to. Spring Boot trusts its files and
 * has no limit, so that a few lines can fill the heap or the stack.
 */
final class YamlAliases {

	private static final int NODES_MAX = 50_000;

	private static final int DEPTH_MAX = 50;

	private final String key;

	private int nodes;

	private YamlAliases(String key) {
		this.key = key;
	}

	/**
	 * Checks the documents in a key.
	 * @throws KvConfigException if they are too large
	 */
	static void check(String key, ByteString value) {
		LoaderOptions options = new LoaderOptions();
		options.setMaxAliasesForCollections(NODES_MAX);
		YamlAliases aliases = new YamlAliases(key);
		new Yaml(options).composeAll(new UnicodeReader(value.newInput())).forEach((root) -> aliases.count(root, 0));
	}

	private void count(Node node, int depth) {
		this.nodes++;
		if (this.nodes > NODES_MAX || depth > DEPTH_MAX) {
			throw KvConfigException.unreadable(this.key,
					"with its aliases, it has more than " + NODES_MAX + " nodes or " + DEPTH_MAX + " levels");
		}
		if (node instanceof SequenceNode sequence) {
			sequence.getValue().forEach((element) -> count(element, depth + 1));
		}
		else if (node instanceof MappingNode mapping) {
			for (NodeTuple tuple : mapping.getValue()) {
				count(tuple.getKeyNode(), depth + 1);
				count(tuple.getValueNode(), depth + 1);
			}
		}
	}

}
