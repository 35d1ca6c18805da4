package dev.kvserver.api.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReasonsTests {

	@Test
	void aReasonNamesNoClass() {
		assertThat(Reasons.of(new UncheckedIOException(new AccessDeniedException("/a"))))
			.isEqualTo("/a: permission denied");
		assertThat(Reasons.of(new FileSystemException("/a", null, "Read-only file system")))
			.isEqualTo("/a: Read-only file system");
		assertThat(Reasons.of(new UnknownHostException("s3.test"))).isEqualTo("unknown host s3.test");
		assertThat(Reasons.of(new IOException("Broken pipe", new IllegalStateException()))).isEqualTo("Broken pipe");
		assertThat(Reasons.of(new NullPointerException())).isEqualTo("an unexpected error");
	}

}
