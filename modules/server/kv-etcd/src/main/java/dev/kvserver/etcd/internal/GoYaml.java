package dev.kvserver.etcd.internal;

import java.io.InputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.etcd.internal.flags.GoNumber;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.AbstractConstruct;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.reader.UnicodeReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads YAML in the dialect of the library that etcd uses. It differs from SnakeYAML's in
 * two ways. A tab may separate the parts of a line, and scalars without quotes have other
 * types: {@code 2026-03-04} and {@code 12:30} are strings, and {@code y} is a boolean.
 */
final class GoYaml extends SafeConstructor {

	/** Marks the scalars whose type depends on their text. */
	private static final Tag PLAIN = new Tag("!plain");

	private static final Pattern INTEGER = Pattern.compile("(?i)[-+]?(0x[0-9a-f]+|0o?[0-7]+|0b[01]+|0|[1-9][0-9]*)");

	private static final Pattern FLOAT = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

	private GoYaml(InputStream in, LoaderOptions options) {
		super(options);
		this.yamlConstructors.put(PLAIN, new AbstractConstruct() {

			@Override
			public @Nullable Object construct(Node node) {
				return scalar(((ScalarNode) node).getValue());
			}

		});
		setComposer(new Composer(new ParserImpl(new TabsAsSpaces(in), options), new PlainScalars(), options));
	}

	/**
	 * Reads all documents. Blocks.
	 * @param in the bytes, in UTF-8 or, with a byte order mark, in UTF-16
	 * @return the content of each document, {@code null} for an empty one
	 * @throws org.yaml.snakeyaml.error.YAMLException if they cannot be read or parsed
	 */
	static List<@Nullable Object> documents(InputStream in) {
		GoYaml yaml = new GoYaml(in, new LoaderOptions());
		List<@Nullable Object> documents = new ArrayList<>();
		while (yaml.checkData()) {
			documents.add(yaml.getData());
		}
		return documents;
	}

	private static @Nullable Object scalar(String text) {
		return switch (text) {
			case "", "~", "null", "Null", "NULL" -> null;
			case "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON" -> true;
			case "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF" -> false;
			default -> text.startsWith("_") ? text : numberOrText(text);
		};
	}

	/** What is too large for Go's numbers is text, such as the token {@code 12e4567}. */
	private static Object numberOrText(String text) {
		String digits = text.replace("_", "");
		if (INTEGER.matcher(digits).matches()) {
			BigInteger number = GoNumber.value(digits, true);
			if (number.bitLength() <= Long.SIZE) {
				return number;
			}
		}
		boolean decimal = FLOAT.matcher(digits).matches() && Double.isFinite(Double.parseDouble(digits));
		return decimal ? Double.valueOf(digits) : text;
	}

	private static final class PlainScalars extends Resolver {

		@Override
		public Tag resolve(NodeId kind, @Nullable String value, boolean implicit) {
			Tag usual = super.resolve(kind, value, implicit);
			return (kind == NodeId.scalar && implicit && !usual.equals(Tag.MERGE)) ? PLAIN : usual;
		}

	}

	/**
	 * Shows the scanner a space when it looks ahead at a tab, except in the indentation.
	 * The text of a scalar is copied with other methods, so it keeps its tabs.
	 */
	private static final class TabsAsSpaces extends StreamReader {

		TabsAsSpaces(InputStream in) {
			super(new UnicodeReader(in));
		}

		@Override
		public int peek(int index) {
			int next = super.peek(index);
			return (next == '\t' && getColumn() > 0) ? ' ' : next;
		}

	}

}
