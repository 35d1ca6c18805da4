package dev.kvserver.etcd.internal;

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
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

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

	private static final Pattern INDENTATION_OR_TAB = Pattern.compile("(?m)(^ *\t+)|\t");

	private GoYaml(String text, LoaderOptions options) {
		super(options);
		this.yamlConstructors.put(PLAIN, new AbstractConstruct() {

			@Override
			public @Nullable Object construct(Node node) {
				return scalar(((ScalarNode) node).getValue());
			}

		});
		setComposer(new Composer(new ParserImpl(new StreamReader(withSpacesBetweenScalars(text, options)), options),
				new PlainScalars(), options));
	}

	/**
	 * Reads all documents.
	 * @param text the content of a file
	 * @return the content of each document, {@code null} for an empty one
	 * @throws org.yaml.snakeyaml.error.YAMLException if they cannot be parsed
	 */
	static List<@Nullable Object> documents(String text) {
		GoYaml yaml = new GoYaml(text, new LoaderOptions());
		List<@Nullable Object> documents = new ArrayList<>();
		while (yaml.checkData()) {
			documents.add(yaml.getData());
		}
		return documents;
	}

	/** Replaces tabs with spaces, except in the indentation and within a scalar. */
	private static String withSpacesBetweenScalars(String text, LoaderOptions options) {
		String spaced = INDENTATION_OR_TAB.matcher(text)
			.replaceAll((match) -> (match.group(1) != null) ? match.group() : " ");
		int[] original = text.codePoints().toArray();
		int[] result = spaced.codePoints().toArray();
		Scanner tokens = new ScannerImpl(new StreamReader(spaced), options);
		while (!tokens.checkToken(Token.ID.StreamEnd)) {
			if (tokens.getToken() instanceof ScalarToken scalar) {
				int start = scalar.getStartMark().getIndex();
				System.arraycopy(original, start, result, start, scalar.getEndMark().getIndex() - start);
			}
		}
		return new String(result, 0, result.length);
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

}
