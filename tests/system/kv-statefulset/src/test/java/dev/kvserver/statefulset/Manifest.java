package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads the templates of pods from a manifest that users copy. */
final class Manifest {

	private static final String CONTAINER = "spec.template.spec.containers.0.";

	private final List<Object> documents = new ArrayList<>();

	Manifest(String name) throws IOException {
		new Yaml().loadAll(Files.readString(Path.of("../../../docs/deploy/kubernetes", name + ".yaml")))
			.forEach(this.documents::add);
	}

	int replicas() {
		return Integer.parseInt(text(statefulSet(), "spec.replicas"));
	}

	/** Returns the template of the StatefulSet. */
	Template application() {
		Object set = statefulSet();
		assertThat(find(set, CONTAINER + "lifecycle.preStop")).as("the hook in which requests end").isNotNull();
		assertThat(text(set, CONTAINER + "readinessProbe.httpGet.path")).isEqualTo("/readyz");
		int startupPort = Integer.parseInt(text(set, CONTAINER + "startupProbe.tcpSocket.port"));
		return new Template(new PodSpec(List.of(), WebApplication.class, startupPort), variables(set));
	}

	/**
	 * Returns the variables of a Deployment whose pods are ready when their port is open.
	 */
	Map<String, String> deployment() {
		Object deployment = workload("Deployment", "app");
		assertThat(find(deployment, CONTAINER + "lifecycle.preStop")).as("the hook in which requests end").isNotNull();
		assertThat(text(deployment, CONTAINER + "readinessProbe.tcpSocket.port")).isEqualTo("" + WebApplication.PORT);
		assertThat(text(deployment, "spec.strategy.rollingUpdate.maxUnavailable")).isEqualTo("0");
		return variables(deployment);
	}

	private static Map<String, String> variables(Object set) {
		Map<String, String> variables = new TreeMap<>();
		for (Object each : list(set, CONTAINER + "env")) {
			variables.put(text(each, "name"),
					(find(each, "valueFrom.secretKeyRef") != null) ? Template.SECRET : text(each, "value"));
		}
		return variables;
	}

	private Object statefulSet() {
		return workload("StatefulSet", "app");
	}

	private Object workload(String kind, String name) {
		return this.documents.stream()
			.filter((each) -> text(each, "kind").equals(kind) && text(each, "metadata.name").equals(name))
			.findFirst()
			.orElseThrow();
	}

	private static String text(Object root, String path) {
		Object found = find(root, path);
		return (found != null) ? found.toString() : "";
	}

	private static List<?> list(Object root, String path) {
		return (find(root, path) instanceof List<?> list) ? list : List.of();
	}

	private static @Nullable Object find(Object root, String path) {
		Object found = root;
		for (String key : path.split("\\.", -1)) {
			found = (found instanceof Map<?, ?> map) ? map.get(key)
					: (found instanceof List<?> list) ? list.get(Integer.parseInt(key)) : null;
		}
		return found;
	}

}
