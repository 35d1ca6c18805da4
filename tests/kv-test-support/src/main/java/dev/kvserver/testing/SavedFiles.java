package dev.kvserver.testing;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Writes a text again as editors and people do, for the property tests of readers. The
 * seeds are fixed, so each run has the same variants.
 */
public final class SavedFiles {

	/** The byte order mark. */
	public static final String MARK = "\uFEFF";

	/** In a template, stands for one or more spaces and tabs. */
	public static final char SPACING = '\u00b7';

	private static final int VARIANTS = 40;

	private SavedFiles() {
	}

	/**
	 * Returns variants that differ in their line ends, in a byte order mark, and in empty
	 * lines at their end.
	 * @param template the text. {@link #SPACING} marks where the format allows any
	 * spacing, and the letters between {@code <} and {@code >} may have any case
	 * @return the variants
	 */
	public static List<String> variants(String template) {
		SplittableRandom random = new SplittableRandom(template.length());
		return IntStream.range(0, VARIANTS).mapToObj((number) -> variant(template.stripTrailing(), random)).toList();
	}

	private static String variant(String template, SplittableRandom random) {
		String lineEnd = random.nextBoolean() ? "\n" : "\r\n";
		StringBuilder text = new StringBuilder(random.nextBoolean() ? MARK : "");
		boolean anyCase = false;
		for (int i = 0; i < template.length(); i++) {
			char next = template.charAt(i);
			switch (next) {
				case '\n' -> text.append(lineEnd);
				case SPACING ->
					random.ints(1 + random.nextInt(3), 0, 2).forEach((kind) -> text.append(" \t".charAt(kind)));
				case '<', '>' -> anyCase = next == '<';
				default -> text.append((anyCase && random.nextBoolean()) ? Character.toUpperCase(next) : next);
			}
		}
		return text.append(lineEnd.repeat(random.nextInt(3))).toString();
	}

}
