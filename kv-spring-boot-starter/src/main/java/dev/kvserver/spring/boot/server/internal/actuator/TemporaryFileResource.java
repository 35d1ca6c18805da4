package dev.kvserver.spring.boot.server.internal.actuator;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;

import org.springframework.core.io.FileSystemResource;
import org.springframework.util.FileSystemUtils;

/** A file in a directory of its own. Both are deleted after the file was read once. */
final class TemporaryFileResource extends FileSystemResource {

	TemporaryFileResource(Path path) {
		super(path);

	}

	@Override
	public InputStream getInputStream() throws IOException {
		return new FilterInputStream(super.getInputStream()) {

			@Override
			public void close() throws IOException {
				super.close();
				FileSystemUtils.deleteRecursively(getFile().toPath().getParent());
			}

		};
	}

	@Override
	public ReadableByteChannel readableChannel() throws IOException {
		return Channels.newChannel(getInputStream());
	}

	/**
	 * Otherwise, the web server could read the file without this stream, and it would not
	 * be deleted.
	 */
	@Override
	public boolean isFile() {
		return false;
	}

}
