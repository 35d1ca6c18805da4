package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;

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

	/** By the members from and to which they lead. Guarded by this. */
	private final Map<List<Integer>, PeerProxy> proxies = new HashMap<>();

	/** Guarded by this. */
	private final boolean[][] cut;

	private volatile Duration delay = Duration.ZERO;

	private PeerNetwork(int members, String prefix) {
		this.members = members;
		this.prefix = prefix;
		this.cut = new boolean[members][members];
	}

	public static PeerNetwork open(int members) {
		PeerNetwork network = new PeerNetwork(members, Ports.reserveNetwork());
		network.heal();
		return network;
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

	private PeerProxy openProxy(int from, int to) {
		try {
			return new PeerProxy(new InetSocketAddress(proxy(from, to), PORT), new InetSocketAddress(host(to), PORT),
					(sentNanos) -> awaitPath(from, to, sentNanos), (sentNanos) -> awaitPath(to, from, sentNanos));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void awaitPath(int from, int to, long sentNanos) {
		Waiting.pause(this.delay.minusNanos(System.nanoTime() - sentNanos));
		synchronized (this) {
			while (this.cut[from][to]) {
				try {
					wait();
				}
				catch (InterruptedException ex) {
					throw new IllegalStateException(ex);
				}
			}
		}
	}

	/**
	 * Holds back the data that one member sends to another, in requests and responses. It
	 * is delivered after {@link #heal()}, as with TCP.
	 */
	synchronized void cut(int from, int to) {
		this.cut[from][to] = true;
	}

	/**
	 * Closes the connections that one member has opened to another, and refuses new ones.
	 * Those that the other member opens remain.
	 */
	synchronized void refuse(int from, int to) {
		PeerProxy proxy = this.proxies.remove(List.of(from, to));
		if (proxy != null) {
			proxy.close();
		}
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
		this.delay = delay;
	}

	/** Ends all disturbances. */
	public synchronized void heal() {
		release();
		for (int from = 0; from < this.members; from++) {
			for (int to = 0; to < this.members; to++) {
				if (from != to && !this.proxies.containsKey(List.of(from, to))) {
					this.proxies.put(List.of(from, to), openProxy(from, to));
				}
			}
		}
	}

	private synchronized void release() {
		this.delay = Duration.ZERO;
		for (boolean[] targets : this.cut) {
			Arrays.fill(targets, false);
		}
		notifyAll();
	}

	@Override
	public synchronized void close() {
		release();
		this.proxies.values().forEach(PeerProxy::close);
	}

}
