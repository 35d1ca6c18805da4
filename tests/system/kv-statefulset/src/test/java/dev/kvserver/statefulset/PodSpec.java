package dev.kvserver.statefulset;

import java.util.List;

/**
 * The part of a {@link Template} that is not a property.
 *
 * @param options further options of the JVM
 * @param main the class that the container runs
 * @param startupPort the port that must be open before the readiness is probed
 */
record PodSpec(List<String> options, Class<?> main, int startupPort) {

	static final int PROBE_PORT = 2381;

	static final PodSpec PLAIN = new PodSpec(List.of(), PodApplication.class, PROBE_PORT);

}
