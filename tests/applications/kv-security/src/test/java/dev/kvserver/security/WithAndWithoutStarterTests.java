package dev.kvserver.security;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts typical applications with and without the starter on their class path. Their
 * ports, responses, executors and auto-configurations only differ as the manual lists.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "The open ports are read from /proc")
class WithAndWithoutStarterTests {

	private static final Path PAGE = Path.of("../../../docs/embed/beans.md");

	/* Patterns for the names of jars. */

	private static final String OURS = "kv-.*|classes";

	private static final String GRPC_STARTER = "spring-.*grpc-.*";

	private static final String ALL_THAT_WE_BRING = OURS + "|" + GRPC_STARTER
			+ "|(grpc|netty|proto|gson|guava|jose4j|rocksdb).*";

	private static final String SECURITY = ".*security.*";

	private static final String WEB = ".*(tomcat|servlet|-web|-http-converter|actuator|"
			+ "spring-boot-health|spring-boot-micrometer|micrometer-core).*";

	private static final String OAUTH = ".*oauth2.*";

	private static final String NOTHING = "";

	private static final String OWN_SERVER = sources(ObservedApplication.OwnServer.class);

	private final Path log;

	WithAndWithoutStarterTests(@TempDir Path directory) {
		this.log = directory.resolve("log");
	}

	@Test
	@Tag("more-integration")
	void applicationWithoutAWebServer() throws Exception {
		assertThat(changes(WEB + "|" + SECURITY, ALL_THAT_WE_BRING)).containsExactly("client port",
				"anonymous put 200");
	}

	@Test
	@Tag("more-integration")
	void webApplicationWithTheActuator() throws Exception {
		assertThat(changes(SECURITY, ALL_THAT_WE_BRING)).containsExactly("client port", "anonymous put 200");
	}

	@Test
	@Tag("integration")
	void webApplicationWithALogin() throws Exception {
		assertThat(changes(OAUTH, ALL_THAT_WE_BRING)).containsExactly("client port", "anonymous put 403");
		assertThat(this.log).content().contains("serves only health, version and metrics");
	}

	@Test
	@Tag("more-integration")
	void resourceServer() throws Exception {
		assertThat(changes(NOTHING, OURS + "|" + GRPC_STARTER, sources(ObservedApplication.OwnInterceptors.class),
				"--spring.security.oauth2.resourceserver.jwt.jwk-set-uri=http://localhost/keys"))
			.containsExactly("client port", "anonymous put 403");
	}

	@Test
	@Tag("more-integration")
	void applicationWithSpringBootsGrpcServer() throws Exception {
		assertThat(changes(SECURITY, OURS, sources(ObservedApplication.BootServer.class),
				"--spring.grpc.server.address=127.0.0.1", "--spring.grpc.server.port=0"))
			.containsExactly("client port", "anonymous put 200");
	}

	@Test
	@Tag("more-integration")
	void applicationWithItsOwnGrpcServerHasToDecide() throws Exception {
		String advice = "spring.grpc.server.enabled=false";
		assertThat(run(WEB + "|" + SECURITY, OWN_SERVER, "--spring.main.lazy-initialization=true")).isNotZero();
		assertThat(this.log).content().contains("APPLICATION FAILED TO START", "the beans [orders]", advice);
		assertThat(changes(WEB + "|" + SECURITY, OURS + "|" + GRPC_STARTER, OWN_SERVER, "--" + advice))
			.containsExactly("client port", "anonymous put 200");
	}

	@Test
	@Tag("more-integration")
	void applicationWithItsOwnGrpcServerCanExcludeTheGrpcStarter() throws Exception {
		assertThat(changes(WEB + "|" + SECURITY + "|" + GRPC_STARTER, OURS, OWN_SERVER)).containsExactly("client port",
				"anonymous put 200");
	}

	/** The second pattern leaves Spring gRPC, as the starter for gRPC clients does. */
	@ParameterizedTest
	@ValueSource(strings = { GRPC_STARTER, "spring-boot-.*grpc-server.*" })
	@Tag("more-integration")
	void extensionsWorkWithoutTheGrpcStarter(String excluded) throws Exception {
		assertThat(facts(excluded, sources(ObservedApplication.OwnServer.class, ObservedApplication.Extensions.class),
				"--" + Applications.EXPOSE, "--kv.server.auth.enabled=false", "--kv.server.interceptors.audit=true",
				"--kv.server.interceptors.deny.methods=etcdserverpb.KV/Compact",
				"--kv.server.interceptors.rate-limit.calls-per-second=10"))
			.contains("serves etcdserverpb.KV", "intercepts Put", "anonymous put 403");
		assertThat(this.log).content().doesNotContain("who may use");
	}

	/**
	 * Returns the facts that the starter adds, apart from the auto-configurations that
	 * the manual lists. Fails if it takes one away.
	 * @param absent the jars that the application never has
	 * @param added the jars that it only gets with the starter
	 */
	private List<String> changes(String absent, String added, String... arguments) throws Exception {
		List<String> without = facts(absent + "|" + added, arguments);
		List<String> with = new ArrayList<>(facts(absent, arguments));
		assertThat(with).containsAll(without);
		with.removeAll(without);
		Pattern.compile("`(\\w+AutoConfiguration)`")
			.matcher(Files.readString(PAGE))
			.results()
			.forEach((listed) -> with.remove("applies " + listed.group(1)));
		return with;
	}

	private List<String> facts(String absent, String... arguments) throws Exception {
		assertThat(run(absent, arguments)).as(Files.readString(this.log)).isZero();
		return Files.readAllLines(this.log)
			.stream()
			.filter((line) -> line.startsWith(ObservedApplication.FACT))
			.map((line) -> line.substring(ObservedApplication.FACT.length()))
			.toList();
	}

	private int run(String absent, String... arguments) throws Exception {
		String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter((entry) -> !new File(entry).getName().matches(absent))
			.collect(Collectors.joining(File.pathSeparator));
		try (ChildProcess process = ChildProcess
			.java(classPath, ObservedApplication.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
			.arguments("--server.address=127.0.0.1", "--server.port=0", "--logging.pattern.console=%m%n",
					"--kv.server.listen.addresses=127.0.0.1:0")
			.arguments(arguments)
			.logTo(this.log)
			.start()) {
			return process.awaitExit();
		}
	}

	private static String sources(Class<?>... types) {
		return Stream.of(types).map(Class::getName).collect(Collectors.joining(",", "--spring.main.sources=", ""));
	}

}
