package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The level of the Raft library in an application. */
class DefaultLogLevelsTests {

	private static final String LIBRARY = "dev.kvserver.shaded.jraft.core.NodeImpl";

	private final LoggingSystem system = LoggingSystem.get(getClass().getClassLoader());

	/** Spring Boot configures the log only once in a JVM. */
	@BeforeEach
	@AfterEach
	void forgetTheConfiguration() {
		this.system.cleanUp();
		level("other=1");
		this.system.cleanUp();
	}

	private LogLevel level(String property) {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Empty.class)
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.logStartupInfo(false)
			.run("--" + property, "--logging.level.org.springframework=warn")) {
			String name = LoggerFactory.getLogger(LIBRARY).getName();
			return requireNonNull(context.getBean(LoggingSystem.class).getLoggerConfiguration(name))
				.getEffectiveLevel();
		}
	}

	@ParameterizedTest
	@CsvSource({ "other=1,ERROR", "logging.level.dev.kvserver=info,ERROR", "logging.level.root=warn,ERROR",
			"logging.level.root=off,OFF", "logging.level.root=debug,DEBUG",
			"logging.level.dev.kvserver.shaded=info,INFO", "logging.level.dev.kvserver.shaded.jraft=warn,WARN" })
	void onlyErrorsAreLoggedUnlessTheApplicationAsksForAnotherLevel(String property, LogLevel expected) {
		assertThat(level(property)).isEqualTo(expected);
	}

	@Test
	void levelInTheFileOfLogbackRemains(@TempDir Path directory) throws IOException {
		Path file = Files.writeString(directory.resolve("log.xml"), """
						<configuration>
				<root level="INFO"/><logger name="dev.kvserver.shaded" level="WARN"/>
				</configuration>""");
		assertThat(level("logging.config=" + file.toUri())).isEqualTo(LogLevel.WARN);
	}

	static class Empty {

	}

}
