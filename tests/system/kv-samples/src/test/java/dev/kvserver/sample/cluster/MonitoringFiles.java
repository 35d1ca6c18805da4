package dev.kvserver.sample.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The alert rules and the dashboard of the documentation, and their tools. */
final class MonitoringFiles {

	static final Path ALERTS = Path.of("../../../docs/monitoring/alerts.yml").toAbsolutePath();

	private MonitoringFiles() {
	}

	/** Returns the expressions by the names of their alerts. */
	static Map<String, String> alerts() throws IOException {
		Object yaml = new Yaml().load(Files.readString(ALERTS));
		JsonNode groups = JsonMapper.shared().valueToTree(yaml);
		Map<String, String> alerts = new LinkedHashMap<>();
		groups.findParents("alert")
			.forEach((rule) -> alerts.put(rule.path("alert").asString(), rule.path("expr").asString()));
		return alerts;
	}

	/** Returns the queries of all panels, with Grafana's variables. */
	static List<String> queries() {
		return JsonMapper.shared().readTree(ALERTS.resolveSibling("dashboard.json")).findValuesAsString("expr");
	}

	static boolean isInstalled(String program) {
		return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
			.anyMatch((directory) -> new File(directory, program).canExecute());
	}

}
