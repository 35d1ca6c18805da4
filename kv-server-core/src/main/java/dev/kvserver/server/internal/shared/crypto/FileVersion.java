package dev.kvserver.server.internal.shared.crypto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

import org.jspecify.annotations.Nullable;

/** The attributes of a file that show whether it has changed. */
public record FileVersion(FileTime modified, long sizeBytes, @Nullable Object file) {

	/** Reads the attributes of a file, or of the file that a link points to. */
	public static FileVersion of(Path file) throws IOException {
		BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
		return new FileVersion(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
	}

}
