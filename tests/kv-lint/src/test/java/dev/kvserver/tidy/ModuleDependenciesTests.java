package dev.kvserver.tidy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The direction of the dependencies between the groups of modules, apart from those for
 * tests.
 */
class ModuleDependenciesTests {

	private static final Map<String, List<String>> SHARED = modulesIn("proto", "modules/kv-api");

	private static final Map<String, List<String>> CLIENT = modulesIn("modules/client");

	private static final Map<String, List<String>> SERVER = modulesIn("kv-server-core", "modules/server");

	private static final Map<String, List<String>> SPRING = modulesIn("kv-spring-boot-starter", "modules/spring");

	@Test
	void eachModuleIsInAGroup() {
		assertThat(modulesIn("modules").keySet()).filteredOn((name) -> !name.equals("kv-bom"))
			.isSubsetOf(names(List.of(SHARED, CLIENT, SERVER, SPRING)));
	}

	@Test
	void sharedModulesKnowNeitherSide() {
		assertThat(usersOfOtherThan(SHARED, List.of(SHARED))).isEmpty();
	}

	@Test
	void clientDoesNotKnowTheServer() {
		assertThat(usersOfOtherThan(CLIENT, List.of(SHARED, CLIENT))).isEmpty();
	}

	@Test
	void serverOnlyUsesTheClientToCallOtherServers() {
		assertThat(usersOfOtherThan(SERVER, List.of(SHARED, SERVER))).containsOnly("kv-server-raft", "kv-etcd");
		assertThat(usersOfOtherThan(SERVER, List.of(SHARED, SERVER, CLIENT))).isEmpty();
	}

	@Test
	void springFeaturesAndTheClientStarterNeedNoServer() {
		assertThat(usersOfOtherThan(SPRING, List.of(SHARED, CLIENT, SPRING))).isSubsetOf("kv-spring-boot-starter",
				"kv-spring-boot-starter-jdbc", "kv-spring-boot-starter-test");
	}

	@Test
	void onlyTheModulesForDataOnADiskBringRocksDb() {
		String required = "/project/dependencies/dependency[groupId='org.rocksdb' and not(scope='test' or optional)]";
		assertThat(modulesOf(".")).filteredOn((folder) -> !Path.of(folder).startsWith("tests"))
			.filteredOn((folder) -> !select(folder, required).isEmpty())
			.map((folder) -> select(folder, "/project/artifactId").get(0))
			.containsOnly("kv-etcd", "kv-server-raft", "kv-spring-boot-starter-rocksdb");
	}

	@Test
	void sampleOnlyNeedsStarters() {
		assertThat(select("sample-app", "//dependency[groupId='dev.kvserver']/artifactId"))
			.containsExactly("kv-spring-boot-starter", "kv-spring-boot-starter-rocksdb", "kv-spring-boot-starter-test");
	}

	@Test
	void sampleHasTheSpringBootAndTheFormatterOfTheBuild() {
		assertThat(select("sample-app", "/project/parent/*")).isEqualTo(select(".", "/project/parent/*"));
		assertThat(select("sample-app", "//plugin[groupId='io.spring.javaformat']/version"))
			.isEqualTo(select(".", "/project/properties/spring-javaformat.version"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv-spring-boot-starter", "kv-spring-boot-starter-client", "kv-spring-boot-starter-jdbc",
			"kv-spring-boot-starter-rocksdb", "kv-spring-boot-starter-test" })
	void startersDoNotKnowTheFeatures(String starter) {
		assertThat(SPRING.get(starter)).doesNotContain("kv-spring-cache", "kv-spring-cloud", "kv-spring-config",
				"kv-spring-session");
	}

	/**
	 * Returns the modules of a group that have a dependency outside of the allowed
	 * groups.
	 */
	private static List<String> usersOfOtherThan(Map<String, List<String>> group,
			List<Map<String, List<String>>> allowed) {
		List<String> names = names(allowed);
		return group.entrySet()
			.stream()
			.filter((module) -> !names.containsAll(module.getValue()))
			.map(Map.Entry::getKey)
			.toList();
	}

	private static List<String> names(List<Map<String, List<String>>> groups) {
		return groups.stream().flatMap((group) -> group.keySet().stream()).toList();
	}

	/**
	 * Returns the modules in these folders, each with its dependencies on our modules.
	 */
	private static Map<String, List<String>> modulesIn(String... folders) {
		Map<String, List<String>> modules = new TreeMap<>();
		for (String path : modulesOf(".")) {
			if (Stream.of(folders).anyMatch(Path.of(path)::startsWith)) {
				modules.put(select(path, "/project/artifactId").get(0), select(path,
						"/project/dependencies/dependency[groupId='dev.kvserver' and not(scope='test')]/artifactId"));
			}
		}
		assertThat(modules).isNotEmpty();
		return modules;
	}

	/** Returns the folders of the modules that an aggregator lists, at any depth. */
	private static List<String> modulesOf(String aggregator) {
		List<String> folders = new ArrayList<>();
		for (String module : select(aggregator, "/project/modules/module")) {
			String folder = Path.of(aggregator, module).normalize().toString();
			List<String> nested = modulesOf(folder);
			folders.addAll(nested.isEmpty() ? List.of(folder) : nested);
		}
		return folders;
	}

	private static List<String> select(String folder, String expression) {
		try {
			Document pom = DocumentBuilderFactory.newDefaultInstance()
				.newDocumentBuilder()
				.parse(SourceFile.root().resolve(folder).resolve("pom.xml").toFile());
			List<String> texts = new ArrayList<>();
			for (Node node : XPathFactory.newDefaultInstance()
				.newXPath()
				.evaluateExpression(expression, pom, XPathNodes.class)) {
				texts.add(node.getTextContent());
			}
			return texts;
		}
		catch (IOException | ParserConfigurationException | SAXException | XPathException ex) {
			throw new IllegalStateException("The POM in " + folder + " cannot be read", ex);
		}
	}

}
