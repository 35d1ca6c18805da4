package dev.kvserver.etcd.internal.log;

import java.io.FileDescriptor;
import java.util.List;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Closes the log file of a test before its directory is deleted. JUnit registers it for
 * all tests.
 */
public final class LogReset implements AfterEachCallback {

	@Override
	public void afterEach(ExtensionContext context) {
		ProcessLog.configure(LogLevel.INFO, LogFormat.JSON, List.of(ProcessLog.stream(FileDescriptor.err)));
	}

}
