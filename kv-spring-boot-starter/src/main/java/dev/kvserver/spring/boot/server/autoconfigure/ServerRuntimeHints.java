package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.spring.boot.internal.support.MessageRuntimeHints;
import dev.kvserver.spring.boot.server.internal.lifecycle.ConsoleSetup;
import dev.kvserver.spring.boot.server.internal.lifecycle.V2Setup;
import dev.kvserver.spring.boot.server.internal.options.BackupOptionsMapper;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * Runtime hints for native images: the JSON gateway accesses messages by reflection,
 * RocksDB and Zstandard extract their native libraries, and the console serves resources.
 */
final class ServerRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("librocksdbjni*").registerPattern("*pb/*.proto");
		hints.resources().registerPattern("dev/kvserver/console/web/**").registerPattern("dev/kvserver/jdbc/*.sql");
		hints.reflection().registerTypeIfPresent(classLoader, ConsoleSetup.CONSOLE_CLASS);
		hints.reflection().registerTypeIfPresent(classLoader, V2Setup.API_CLASS);
		hints.reflection().registerTypeIfPresent(classLoader, BackupOptionsMapper.BACKUP_CLASS);
		hints.resources().registerPattern("*/*/libzstd-jni*");
		// The endpoint's hints only cover the interface, and not this record.
		new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), Reports.KvBackupStatus.class);
		new MessageRuntimeHints().registerHints(hints, classLoader);
	}

}
