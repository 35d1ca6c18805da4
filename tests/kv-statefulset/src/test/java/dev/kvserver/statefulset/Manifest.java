package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.etcd.internal.Main;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads the templates of pods from a manifest that users copy. */
final class Manifest {

	private static final String CONTAINER = "spec.template.spec.containers.0.";

	private final List<Object> documents = new ArrayList<>();

	Manifest(String name) throws IOException {
		new Yaml().loadAll(Files.readString(Path.of("../../docs/deploy/kubernetes", name + ".yaml")))
			.forEach(this.documents::add);
	}

	int replicas() {
		return Integer.parseInt(text(statefulSet("app"), "spec.replicas"));
	}

	/** Returns the template of the application, with a directory instead of a bucket. */
	Template application(Node node) throws IOException {
		Object set = statefulSet("app");
		assertThat(find(set, CONTAINER + "lifecycle.preStop")).as("the hook in which requests end").isNotNull();
		Map<String, String> variables = variables(set);
		variables.replace("KV_BACKUP_LOCATION", "file:" + Files.createDirectories(node.volume("backups")));
		return new Template(spec(set, WebApplication.class, List.of()), variables);
	}

	/** Returns the template of the command, with the paths that a {@link Pod} has. */
	Template voter(Node node) throws IOException {
		Object set = statefulSet("app-voter");
		Path secret = Files.writeString(node.directory().resolve("secret"), Template.SECRET);
		Map<String, String> variables = variables(set);
		List<String> arguments = list(set, CONTAINER + "args").stream()
			.map((each) -> expand(each.toString(), variables).replace("/var/lib/etcd", "/var/lib/kv")
				.replace("/etc/etcd/peers/secret", secret.toString()))
			.toList();
		return new Template(spec(set, Main.class, arguments), variables);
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

	private static PodSpec spec(Object set, Class<?> main, List<String> arguments) {
		assertThat(text(set, CONTAINER + "readinessProbe.httpGet.path")).isEqualTo("/readyz");
		String port = text(set, CONTAINER + "startupProbe.tcpSocket.port");
		return new PodSpec(List.of(), main, arguments, port.isEmpty() ? PodSpec.PROBE_PORT : Integer.parseInt(port),
				list(set, "spec.volumeClaimTemplates").isEmpty(), list(set, CONTAINER + "envFrom").stream()
					.anyMatch((each) -> text(each, "configMapRef.name").equals("app-recovery")));
	}

	private static Map<String, String> variables(Object set) {
		Map<String, String> variables = new TreeMap<>();
		for (Object each : list(set, CONTAINER + "env")) {
			variables.put(text(each, "name"), switch (text(each, "valueFrom.fieldRef.fieldPath")) {
				case "metadata.name" -> PodSpec.NAME;
				case "metadata.namespace" -> "default";
				default -> (find(each, "valueFrom.secretKeyRef") != null) ? Template.SECRET
						: expand(text(each, "value"), variables);
			});
		}
		return variables;
	}

	private static String expand(String text, Map<String, String> variables) {
		String expanded = text;
		for (Map.Entry<String, String> each : variables.entrySet()) {
			expanded = expanded.replace("$(" + each.getKey() + ")", each.getValue());
		}
		return expanded;
	}

	private Object statefulSet(String name) {
		return workload("StatefulSet", name);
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
