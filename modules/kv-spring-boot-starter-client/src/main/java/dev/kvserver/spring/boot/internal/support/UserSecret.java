package dev.kvserver.spring.boot.internal.support;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;

/** The secret of a store that the applications on a developer's machine share. */
public interface UserSecret extends DefaultSecret {

	@Override
	default String defaultSecret() {
		return GeneratedSecrets.ofFile(GeneratedSecrets.fileOfUser());
	}

	@Override
	default List<Path> secretFiles() {
		return List.of(GeneratedSecrets.fileOfUser());
	}

}
