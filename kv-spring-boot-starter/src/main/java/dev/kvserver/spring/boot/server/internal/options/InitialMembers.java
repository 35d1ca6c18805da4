package dev.kvserver.spring.boot.server.internal.options;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.DnsMembers;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.StringUtils;

/**
 * The instances that the properties specify, divided into those that should be voting
 * members and those that should not. The instances come from a list, from DNS records, or
 * from the pods of a StatefulSet.
 */
final class InitialMembers {

	/**
	 * Matches the name of a StatefulSet's pod. The pattern allows at most four digits so
	 * that it does not match a Deployment's pods. Their names end with five characters,
	 * which can all be digits.
	 */
	static final Pattern POD = Pattern.compile("(.+-)\\d{1,4}");

	private static final int PODS = 3;

	private static final int PORT = 2380;

	private final KvClusterProperties properties;

	/** The configured members, without empty entries from a trailing comma. */
	private final List<String> listed;

	private final @Nullable String domain;

	private final @Nullable String service;

	InitialMembers(KvClusterProperties properties) {
		this.properties = properties;
		this.listed = properties.getMembers().stream().filter(StringUtils::hasText).toList();
		this.domain = StringUtils.hasText(properties.getDiscoverySrv()) ? properties.getDiscoverySrv() : null;
		this.service = StringUtils.hasText(properties.getService()) ? properties.getService() : null;
	}

	/** Returns the property that determines the members. */
	String property() {
		if (this.service != null) {
			return "kv.cluster.service";
		}
		return (this.domain != null) ? "kv.cluster.discovery-srv" : "kv.cluster.members";
	}

	/** Returns the value of the property that determines the members. */
	Object value() {
		if (this.service != null) {
			return this.service;
		}
		return (this.domain != null) ? this.domain : this.properties.getMembers();
	}

	/**
	 * Whether there can be other replicas. With DNS discovery, this is always assumed.
	 */
	boolean hasOthers() {
		if (this.service != null) {
			return size(PODS) > 1 || (this.properties.isAutopilot() && ServerInternals.supportsClusters());
		}
		return this.domain != null || this.listed.size() > 1 || (!this.listed.isEmpty() && hasSize());
	}

	private boolean hasSize() {
		return this.properties.isAutopilot() && this.properties.getSize() != null;
	}

	private int size(int otherwise) {
		Integer size = this.properties.getSize();
		return (size != null) ? size : otherwise;
	}

	/**
	 * Returns the replicas.
	 * @param name the name of this replica
	 * @param secure whether pods use TLS between each other
	 * @param joined whether this member already belongs to its cluster
	 * @return the replicas, none for a single server
	 * @throws IllegalArgumentException if they cannot be determined
	 */
	Replicas replicas(String name, boolean secure, boolean joined) {
		Map<String, List<String>> all = all(name, secure, joined);
		if (this.properties.usesOtherPods()) {
			return new Replicas(all, Map.of(), null);
		}
		int size = size((this.service != null) ? PODS : all.size());
		int most = (this.service != null) ? AutopilotOptions.MAX_SIZE : all.size();
		if (!all.isEmpty() && (size < 1 || size > most || (this.domain != null && size != most))) {
			throw new InvalidConfigurationPropertyValueException("kv.cluster.size", size, (this.domain != null)
					? "With 'kv.cluster.discovery-srv', all members vote." : "It must be from 1 to " + most + ".");
		}
		Map<String, List<String>> voters = new TreeMap<>();
		Map<String, List<String>> spares = new TreeMap<>();
		all.forEach((each, urls) -> ((voters.size() < size) ? voters : spares).put(each, urls));
		boolean allowed = voters.containsKey(name) || hasSize()
				|| (this.properties.isAutopilot() && spares.containsKey(name));
		if (!all.isEmpty() && !allowed) {
			throw new IllegalArgumentException(spares.containsKey(name)
					? "'" + name + "' is beyond 'kv.cluster.size', which requires 'kv.cluster.autopilot'"
					: "They do not contain this member: 'kv.server.name' is '" + name
							+ "'. If it is only a client of them, set 'kv.cluster.size'");
		}
		return new Replicas(voters, spares, all.get(name));
	}

	/** Returns the peer URLs by name, starting with the voting members. */
	private Map<String, List<String>> all(String name, boolean secure, boolean joined) {
		if ((this.domain != null && this.service != null)
				|| (!this.listed.isEmpty() && (this.domain != null || this.service != null))) {
			throw new IllegalArgumentException("Only one of 'kv.cluster.members', "
					+ "'kv.cluster.discovery-srv' and 'kv.cluster.service' can be set");
		}
		if (this.service != null) {
			String url = (secure ? "https://%s" : "http://%s") + this.service + ":" + PORT;
			return this.properties.usesOtherPods() ? otherPods(this.service, url) : pods(name, url);
		}
		if (this.domain == null) {
			return listed();
		}
		String serviceName = this.properties.getDiscoverySrvName();
		try {
			return DnsMembers.find(this.domain, (serviceName != null) ? serviceName : "", name,
					this.properties.getPeerUrls());
		}
		catch (IllegalArgumentException ex) {
			if (joined) {
				// A member that has joined reads the member list from its data.
				return Map.of(name, this.properties.getPeerUrls());
			}
			throw ex;
		}
	}

	/**
	 * Returns the addresses through which a pod outside the StatefulSet reaches the
	 * members. The Service name resolves to any of the Service's pods, but certificates
	 * only cover the pod names. This method therefore also adds the likely pod names,
	 * assuming that they start with the Service name as they usually do.
	 */
	private Map<String, List<String>> otherPods(String service, String url) {
		if (!this.properties.isAutopilot()) {
			throw new IllegalArgumentException(
					"This pod does not belong to that Service, which requires 'kv.cluster.autopilot'");
		}
		Map<String, List<String>> found = new TreeMap<>(Map.of(service, List.of(url.formatted(""))));
		for (int i = 0; i < PODS; i++) {
			String pod = service.replaceFirst("\\..*", "") + "-" + i + ".";
			found.put(pod + service, List.of(url.formatted(pod)));
		}
		return found;
	}

	private Map<String, List<String>> pods(String name, String url) {
		Matcher pod = POD.matcher(name);
		if (!pod.matches()) {
			throw new IllegalArgumentException("The name of this member must be that of a pod of a StatefulSet, "
					+ "such as 'app-0', but it is '" + name + "'");
		}
		Map<String, List<String>> members = new LinkedHashMap<>();
		Stream.concat(IntStream.range(0, AutopilotOptions.MAX_SIZE).mapToObj((i) -> pod.group(1) + i), Stream.of(name))
			.forEach((member) -> members.put(member, List.of(url.formatted(member + "."))));
		return members;
	}

	private Map<String, List<String>> listed() {
		try {
			Map<String, List<String>> members = EtcdUrl.parseMembers(String.join(",", this.listed));
			if (members.containsKey("")) {
				throw new IllegalArgumentException(members.get("") + " is not of the form 'name=URL'");
			}
			return members;
		}
		catch (FlagException ex) {
			throw new IllegalArgumentException(ex.getMessage(), ex);
		}
	}

	/**
	 * The replicas by their names.
	 *
	 * @param voters the peer URLs of the replicas that should vote
	 * @param spares the peer URLs of the other replicas
	 * @param own the peer URLs of this replica, {@code null} if it is in neither map
	 */
	record Replicas(Map<String, List<String>> voters, Map<String, List<String>> spares, @Nullable List<String> own) {

	}

}
