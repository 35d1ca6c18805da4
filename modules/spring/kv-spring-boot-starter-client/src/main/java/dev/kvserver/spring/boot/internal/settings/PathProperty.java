package dev.kvserver.spring.boot.internal.settings;

import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.SavedText;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;

/**
 * Reads a property that names a file or a directory, as a path or as a {@code file:} URL.
 * The methods throw {@link IllegalArgumentException}, for {@link OptionsMapper}.
 */
public final class PathProperty {

	private static final String FILE = "file:";

	/** Matches neither a drive, nor a name such as {@code backup-10:30.db}. */
	private static final Pattern SCHEME = Pattern.compile("(?i)[a-z][a-z0-9]+\\*?:|[a-z][a-z0-9+.-]+:/");

	private PathProperty() {
	}

	/** Returns the path that a value names. */
	public static Path parse(String value) {
		String text = SavedText.withoutMark(value).strip();
		Assert.isTrue(!text.contains("${"), "It contains a placeholder that was not replaced. "
				+ "A backslash in front of a placeholder escapes it, so use '/' there, also on Windows");
		if (!StringUtils.startsWithIgnoreCase(text, FILE)) {
			Assert.isTrue(!SCHEME.matcher(text).lookingAt(),
					"Expected a path or a 'file:' URL. If the colon is part of a name, put './' in front");
			return Path.of(requireExpanded(text));
		}
		String path = text.substring(FILE.length()).replaceFirst("^//(localhost)?/", "/");
		Assert.isTrue(!path.isEmpty() && !path.startsWith("//"), "Expected a path after 'file:', such as file:/data");
		// Unlike Path, File accepts the slash before the drive in file:///C:/data.
		return new File(decode(requireExpanded(path))).toPath();
	}

	/**
	 * Refuses what only a shell understands. As a relative path, it would name a folder
	 * in the working directory, which a container loses.
	 */
	private static String requireExpanded(String path) {
		Assert.isTrue(!path.matches("(?s)[\"'\\p{Pi}].*"),
				"It has quotes, which would be part of the name. Remove them, since Docker's --env-file "
						+ "and properties files pass them on");
		Assert.isTrue(!ValueRules.COMMENT.matcher(path).find(),
				"It has a comment, which would be part of the name. Move it to a line of its own. If '#' is "
						+ "part of a name, use a 'file:' URL with '%23' in its place");
		Assert.isTrue(!path.matches("(?s)[~$%].*"),
				() -> "It starts with '" + path.charAt(0) + "', which only a shell expands. Use the full path, or a "
						+ "placeholder such as ${user.home}. If the character is part of a name, put './' in front");
		return path;
	}

	/** As in Spring, a path with invalid escapes is left unchanged. */
	private static String decode(String path) {
		try {
			return StringUtils.uriDecode(path, StandardCharsets.UTF_8);
		}
		catch (IllegalArgumentException ex) {
			return path;
		}
	}

	/**
	 * Like {@link #parse}, for a directory of the store. Fails if there is data in a
	 * folder that is literally named like the value, such as {@code ./file:/data}, since
	 * the server would start without that data.
	 */
	public static Path parseStoreDirectory(String value) {
		String text = value.strip();
		File literal = Stream.of(value, text, text.replaceFirst("(?i)^file:(?=[~$%\"'])", ""))
			.map((name) -> new File(name).getAbsoluteFile())
			.filter((folder) -> !ObjectUtils.isEmpty(folder.list()))
			.findFirst()
			.orElse(null);
		if (literal == null) {
			return parse(value);
		}
		String misplaced = "The data is in the folder '" + literal
				+ "'. Stop the application, and move all its content ";
		Path meant;
		try {
			meant = parse(value);
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException(misplaced + "into a directory that you set here. " + ex.getMessage(),
					ex);
		}
		Path target = meant.toAbsolutePath();
		Assert.isTrue(target.toFile().equals(literal),
				() -> misplaced + "into '" + target + "', which this value means. Then set the property to that path"
						+ (StringUtils.startsWithIgnoreCase(text, FILE) ? ", without 'file:'" : "")
						+ ", or a rollback would start with an empty store");
		return meant;
	}

	/**
	 * Whether a directory exists and is not empty.
	 * @throws IllegalArgumentException if it cannot be read, and so may have files
	 */
	public static boolean hasFiles(Path directory) {
		try (Stream<Path> files = FileChecks.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
			return files.findAny().isPresent();
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("The directory '" + directory + "' cannot be read: " + Reasons.of(ex),
					ex);
		}
	}

}
