package dev.kvserver.statefulset;

import java.util.List;

/**
 * The part of a {@link Template} that is not a property.
 *
 * @param options further options of the JVM
 * @param main the class that the container runs
 * @param arguments its arguments
 * @param startupPort the port that must be open before the readiness is probed
 * @param emptyDir whether the data is deleted with the pod
 * @param configMap whether each container gets the variables of {@link Node#configMap()}
 */
record PodSpec(List<String> options, Class<?> main, List<String> arguments, int startupPort, boolean emptyDir,
		boolean configMap) {

	/** Stands for the name of the pod in arguments and variables. */
	static final String NAME = "$(HOSTNAME)";

	static final int PROBE_PORT = 2381;

	static final PodSpec PLAIN = new PodSpec(List.of(), PodApplication.class, List.of(), PROBE_PORT, false, false);

}
