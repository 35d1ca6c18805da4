package dev.kvserver.etcd.internal.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class LogOutputsTests {

	private static final org.slf4j.Logger logger = LoggerFactory
		.getLogger("dev.kvserver.server.internal.transport.port.KvPort");

	@TempDir
	private Path directory;

	private final FlagValues flags = new FlagValues();

	@AfterEach
	void resetLog() throws FlagException {
		LogOutputs.configure(new FlagValues());
	}

	private Path log() throws FlagException {
		Path log = this.directory.resolve("etcd.log");
		this.flags.set(EtcdFlag.LOG_OUTPUTS, log.toString());
		return log;
	}

	@Test
	void linesContainAllPartsOfSlf4jEvents() throws FlagException, IOException {
		Path log = log();
		LogOutputs.configure(this.flags);
		logger.debug("not wanted");
		logger.warn("{} of {}", 1, 2);
		logger.atInfo().addKeyValue("key", List.of("v")).log("with a field");
		logger.error("failed", new IOException("why"));
		logger.atError().addMarker(ProcessLog.FATAL).log("the end");
		List<String> lines = Files.readAllLines(log);
		assertThat(lines).hasSize(4);
		assertThat(lines.get(0)).startsWith("{\"level\":\"warn\"")
			.contains("\"caller\":\"port/KvPort\",\"msg\":\"1 of 2\"}");
		assertThat(lines.get(1)).endsWith("\"msg\":\"with a field\",\"key\":[\"v\"]}");
		assertThat(lines.get(2))
			.contains("\"error\":\"java.io.IOException: why\",\"stacktrace\":\"java.io.IOException");
		assertThat(lines.get(3)).startsWith("{\"level\":\"fatal\"");
	}

	@Test
	void javaUtilLoggingIsRedirected() throws FlagException, IOException {
		Path log = log();
		LogOutputs.configure(this.flags);
		Logger library = Logger.getLogger("io.grpc.Something");
		JavaLogging handler = new JavaLogging();
		library.addHandler(handler);
		library.setUseParentHandlers(false);
		library.log(Level.WARNING, "{0} is late", "it");
		library.removeHandler(handler);
		assertThat(Files.readString(log)).startsWith("{\"level\":\"warn\"")
			.contains("\"caller\":\"grpc/Something\",\"msg\":\"it is late\"}");
	}

	@Test
	void fullFileIsRotatedAndOldOnesAreDeleted() throws FlagException, IOException {
		Path log = log();
		RotatingFile file = new RotatingFile(log, new Rotation(10, 0, 2, false, false));
		for (int i = 0; i < 5; i++) {
			file.write(LogLevel.INFO, ("line " + i + "..\n").getBytes(StandardCharsets.UTF_8));
		}
		file.close();
		assertThat(log).hasContent("line 4..");
		try (Stream<Path> files = Files.list(this.directory)) {
			assertThat(files).hasSize(3)
				.allMatch((path) -> String.valueOf(path.getFileName()).matches("etcd(-[\\dT.-]+)?\\.log"));
		}
	}

	@Test
	void oldFilesAreCompressed() throws FlagException, IOException {
		Path log = log();
		RotatingFile file = new RotatingFile(log, new Rotation(10, 0, 1, false, true));
		for (int i = 0; i < 3; i++) {
			file.write(LogLevel.INFO, ("line " + i + "..\n").getBytes(StandardCharsets.UTF_8));
		}
		file.close();
		await().untilAsserted(() -> assertThat(names()).matches("etcd-[\\dT.-]+\\.log\\.gz etcd\\.log"));
		assertThat(log).hasContent("line 2..");
	}

	private String names() throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.map((path) -> String.valueOf(path.getFileName())).sorted().collect(Collectors.joining(" "));
		}
	}

	@Test
	void journalEntryHasLevelAndLength() {
		byte[] line = "{}\n".getBytes(StandardCharsets.UTF_8);
		assertThat(new String(Journal.entry(LogLevel.WARN, line), StandardCharsets.ISO_8859_1))
			.isEqualTo("PRIORITY=4\nSYSLOG_IDENTIFIER=etcd\nMESSAGE\n\u0003\0\0\0\0\0\0\0{}\n\n");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			LOGGER | x | unknown logger option "x"
			LOGGER | capnslog | --logger=capnslog is removed in v3.5
			LOG_FORMAT | x | unknown log format: x, supported values json, console
			LOG_LEVEL | x | unrecognized level: "x"
			LOG_OUTPUTS | default,stdout | multi logoutput for "default" is not supported yet
			LOG_OUTPUTS | /nope/x | open sink "/nope/x": open /nope/x: no such file or directory
			ENABLE_LOG_ROTATION | true | --log-outputs requires a single file path when \
			--log-rotate-config-json is defined
			""")
	void invalidFlagsAreRejected(EtcdFlag flag, String value, String message) throws FlagException {
		this.flags.set(flag, value);
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> LogOutputs.configure(this.flags))
			.withMessage(message);
	}

	@Test
	void rotationConfigurationIsValidated() throws FlagException {
		assertThat(Rotation.parse(EtcdFlag.LOG_ROTATION_CONFIG_JSON.defaultText()))
			.isEqualTo(new Rotation(100 * 1024 * 1024, 0, 0, false, false));
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> Rotation.parse("{\"maxsize\": \"a\"}"))
			.withMessage("invalid log rotation config: json: cannot unmarshal string into Go struct field "
					+ "logRotationConfig.Logger.maxsize of type int");
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> Rotation.parse("{x"))
			.withMessageStartingWith("improperly formatted log rotation config: ");
	}

}
