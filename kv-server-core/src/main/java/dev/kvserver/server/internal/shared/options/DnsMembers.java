package dev.kvserver.server.internal.shared.options;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;

/**
 * Finds the initial members of a cluster by DNS, as etcd does with the flag
 * {@code --discovery-srv}. The SRV records {@code _etcd-server-ssl._tcp} and
 * {@code _etcd-server._tcp} of a domain contain the hosts and ports of all members.
 */
public final class DnsMembers {

	private static final String SRV = "SRV";

	private final String domain;

	private final String suffix;

	private final String name;

	private final List<InetSocketAddress> own;

	private final Map<String, List<String>> members = new TreeMap<>();

	private final List<String> errors = new ArrayList<>();

	private DnsMembers(String domain, String suffix, String name, List<String> peerUrls) {
		this.domain = domain;
		this.suffix = suffix;
		this.name = name;
		this.own = peerUrls.stream()
			.flatMap((url) -> EtcdUrl.address(url).stream())
			.map((address) -> new InetSocketAddress(address.getHostString(), address.getPort()))
			.toList();
	}

	/**
	 * Looks up the members. Blocks on the network.
	 * @param domain the domain, such as {@code example.org}
	 * @param serviceName distinguishes several clusters in a domain: the records are
	 * those of {@code etcd-server-<serviceName>}; empty for {@code etcd-server}
	 * @param name the name of this member
	 * @param peerUrls the peer URLs of this member, to recognize its own record
	 * @return the peer URLs of all members by name. The names of other members are
	 * numbers until they have started
	 * @throws IllegalArgumentException if there are no records, or none for this member
	 */
	public static Map<String, List<String>> find(String domain, String serviceName, String name,
			List<String> peerUrls) {
		DnsMembers found = new DnsMembers(domain, serviceName.isEmpty() ? "" : "-" + serviceName, name, peerUrls);
		found.add("https", "etcd-server-ssl");
		found.add("http", "etcd-server");
		if (found.members.isEmpty()) {
			throw new IllegalArgumentException("error setting up initial cluster: " + String.join("\n", found.errors));
		}
		if (!found.members.containsKey(name)) {
			throw new IllegalArgumentException(
					"error setting up initial cluster: cannot find local etcd member \"" + name + "\" in SRV records");
		}
		return found.members;
	}

	private void add(String scheme, String service) {
		String record = "_" + service + this.suffix + "._tcp." + this.domain;
		try {
			int others = 0;
			for (Object target : lookup(record)) {
				// Priority, weight, port and host, which ends with a dot.
				String[] parts = target.toString().split(" ", -1);
				int port = Integer.parseInt(parts[2]);
				String host = parts[3].replaceFirst("\\.$", "");
				boolean self = this.own.contains(new InetSocketAddress(host, port));
				this.members.computeIfAbsent(self ? this.name : String.valueOf(others++), (any) -> new ArrayList<>())
					.add(scheme + "://" + host + ":" + port);
			}
		}
		catch (NamingException ex) {
			this.errors.add("error querying DNS SRV records for _" + service + this.suffix + " lookup " + record + ": "
					+ ((ex instanceof NameNotFoundException) ? "no such host" : ex));
		}
	}

	@SuppressWarnings({ "BanJNDI", "JdkObsolete" }) // DNS records are only text
	private static List<?> lookup(String record) throws NamingException {
		Hashtable<String, String> environment = new Hashtable<>();
		environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
		InitialDirContext context = new InitialDirContext(environment);
		try {
			Attribute records = context.getAttributes(record, new String[] { SRV }).get(SRV);
			if (records == null) {
				throw new NameNotFoundException(record);
			}
			return Collections.list(records.getAll());
		}
		finally {
			context.close();
		}
	}

}
