package dev.kvserver.spring.boot.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.flags.EtcdUrl;
import dev.kvserver.server.flags.FlagException;
import dev.kvserver.server.options.DnsMembers;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * The initial members of a cluster according to the properties: a list, DNS records, or
 * the pods of a StatefulSet.
 */
final class InitialMembers {

	private static final Pattern POD = Pattern.compile("(.+-)\\d+");

	private static final int PORT = 2380;

	private final KvClusterProperties properties;

	/** Without the empty entries that a list with a comma at its end has. */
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
		return (this.service != null) ? "kv.cluster.service"
				: (this.domain != null) ? "kv.cluster.discovery-srv" : "kv.cluster.members";
	}

	/** Returns the value of that property. */
	Object value() {
		return (this.service != null) ? this.service
				: (this.domain != null) ? this.domain : this.properties.getMembers();
	}

	/** Whether there are other members. DNS records are assumed to have some. */
	boolean hasOthers() {
		return this.domain != null || ((this.service != null) ? this.properties.getSize() : this.listed.size()) > 1;
	}

	/**
	 * Returns the members.
	 * @param name the name of this member
	 * @param secure whether pods use TLS between each other
	 * @param joined whether this member already belongs to its cluster
	 * @return the peer URLs by name, empty for a single server
	 * @throws IllegalArgumentException if the members cannot be determined
	 */
	Map<String, List<String>> members(String name, boolean secure, boolean joined) {
		if ((this.domain != null && this.service != null)
				|| (!this.listed.isEmpty() && (this.domain != null || this.service != null))) {
			throw new IllegalArgumentException("Only one of 'kv.cluster.members', "
					+ "'kv.cluster.discovery-srv' and 'kv.cluster.service' can be set");
		}
		if (this.service != null) {
			return pods(name, (secure ? "https://%s." : "http://%s.") + this.service + ":" + PORT);
		}
		if (this.domain == null) {
			return listed();
		}
		String serviceName = this.properties.getDiscoverySrvName();
		return joined ? Map.of() : DnsMembers.find(this.domain, (serviceName != null) ? serviceName : "", name,
				this.properties.getPeerUrls());
	}

	private Map<String, List<String>> pods(String name, String url) {
		Matcher pod = POD.matcher(name);
		if (!pod.matches()) {
			throw new IllegalArgumentException("The name of this member must be that of a pod of a StatefulSet, "
					+ "such as 'app-0', but it is '" + name + "'");
		}
		Map<String, List<String>> members = new TreeMap<>();
		for (int i = 0; i < this.properties.getSize(); i++) {
			String member = pod.group(1) + i;
			members.put(member, List.of(url.formatted(member)));
		}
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

}
