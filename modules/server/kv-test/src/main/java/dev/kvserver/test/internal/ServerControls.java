package dev.kvserver.test.internal;

import java.nio.file.Path;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Controls a running server. See {@code KvTestServer} for the contract of each method.
 */
public interface ServerControls {

	String endpoint();

	Path certificateFile();

	void reset();

	long put(String key, String value);

	@Nullable String get(String key);

	long revision();

	void advance(Duration time);

	void failNext(String method, String error);

	void dropConnections();

	long compactNow();

	void pause();

	void resume();

	void close();

}
