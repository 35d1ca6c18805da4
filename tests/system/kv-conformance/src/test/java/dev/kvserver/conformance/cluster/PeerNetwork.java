package dev.kvserver.conformance.cluster;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.TcpProxy.Direction;

/**
 * The network between the members of a cluster, which can lose and delay messages, and
 * refuse connections, in each direction. There is a proxy for each pair of members; a
 * hosts file leads each member to its own proxies. Members have numbers from 0.
 */
public final class PeerNetwork implements AutoCloseable {

	/** The port of all members and proxies. */
	public static final int PORT = 2380;

	private final int members;

	/** The first three numbers of all addresses. */
	private final String prefix;

	/** By the members from and to which they lead. */
	private final Map<List<Integer>, TcpProxy> proxies = new HashMap<>();

	private PeerNetwork(int members, String prefix) {
		this.members = members;
		this.prefix = prefix;
		for (int from = 0; from < members; from++) {
			for (int to = 0; to < members; to++) {
				if (from != to) {
					this.proxies.put(List.of(from, to), new TcpProxy(new InetSocketAddress(proxy(from, to), PORT),
							new InetSocketAddress(host(to), PORT)));
				}
			}
		}
	}

	public static PeerNetwork open(int members) {
		return new PeerNetwork(members, Ports.reserveNetwork());
	}

	/** Returns the address on which a member listens for the others. */
	public String host(int member) {
		return this.prefix + (member + 1);
	}

	/** Returns the address at which a member reaches another one. */
	public String proxy(int from, int to) {
		return this.prefix + (10 * (from + 1) + to + 1);
	}

	/** Prepares a member that reaches the others through this network. */
	MemberProcess newMember(int member) {
		return new MemberProcess(name(member), host(member), initialCluster(), hosts(member));
	}

	static String name(int member) {
		return "m" + member;
	}

	/** Returns the members in the form of {@code --initial-cluster}. */
	String initialCluster() {
		List<String> urls = new ArrayList<>();
		for (int i = 0; i < this.members; i++) {
			urls.add(name(i) + "=" + url(i));
		}
		return String.join(",", urls);
	}

	static String url(int member) {
		return "http://" + name(member) + ":" + PORT;
	}

	/** Returns the hosts file of a member. */
	String hosts(int member) {
		StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
		for (int i = 0; i < this.members; i++) {
			hosts.append((i == member) ? host(i) : proxy(member, i)).append(' ').append(name(i)).append('\n');
		}
		return hosts.toString();
	}

	/**
	 * Holds back the data that one member sends to another, in requests and responses. It
	 * is delivered after {@link #heal()}, as with TCP.
	 */
	synchronized void cut(int from, int to) {
		between(from, to).hold(Direction.REQUESTS);
		between(to, from).hold(Direction.RESPONSES);
	}

	/**
	 * Closes the connections that one member has opened to another, and refuses new ones.
	 * Those that the other member opens remain.
	 */
	synchronized void refuse(int from, int to) {
		between(from, to).refuse();
		between(from, to).cut();
	}

	/** Disconnects a member from all others, in both directions. */
	public void isolate(int member) {
		separate(List.of(member));
	}

	/** Disconnects a group of members from all others, in both directions. */
	synchronized void separate(List<Integer> group) {
		for (int other = 0; other < this.members; other++) {
			if (!group.contains(other)) {
				for (int member : group) {
					cut(other, member);
					cut(member, other);
				}
			}
		}
	}

	/** Delays all messages by a time in each direction. */
	void delay(Duration delay) {
		for (TcpProxy proxy : this.proxies.values()) {
			proxy.delay(Direction.REQUESTS, delay);
			proxy.delay(Direction.RESPONSES, delay);
		}
	}

	/** Ends all disturbances. */
	public synchronized void heal() {
		delay(Duration.ZERO);
		this.proxies.values().forEach(TcpProxy::release);
		this.proxies.values().forEach(TcpProxy::listen);
	}

	private TcpProxy between(int from, int to) {
		return Objects.requireNonNull(this.proxies.get(List.of(from, to)));
	}

	@Override
	public synchronized void close() {
		this.proxies.values().forEach(TcpProxy::close);
	}

}
