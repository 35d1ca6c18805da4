package dev.kvserver.server.internal.shared.flags;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

import io.netty.util.NetUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of URLs to compare them, since the flags may identify a host by
 * name and the member list by address, or vice versa.
 */
public final class HostNames {

	private static final Logger logger = LoggerFactory.getLogger(HostNames.class);

	/** As in etcd, a host name has this long to become resolvable at startup. */
	private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private HostNames() {
	}

	/**
	 * Compares URLs. Blocks for up to 30 seconds if a host is not known.
	 * @param some URLs
	 * @param others other URLs
	 * @throws FlagException if they do not lead to the same addresses; the message is
	 * etcd's
	 */
	public static void requireSame(List<String> some, List<String> others) throws FlagException {
		requireSame(some, others, System.nanoTime() + TIMEOUT_NANOS);
	}

	/**
	 * Finds the member whose URLs lead to the same addresses as the given ones. If there
	 * is none and a host is not known, blocks for up to 30 seconds.
	 * @param <T> the type of the members
	 * @param urls the URLs to look for
	 * @param members the members
	 * @param urlsOf returns the URLs of a member
	 * @return the member, preferably one whose URLs have the same text
	 */
	public static <T> Optional<T> find(List<String> urls, List<T> members, Function<T, List<String>> urlsOf) {
		long begin = System.nanoTime();
		// Another member's unresolvable host must not delay the result.
		return members.stream()
			.filter((member) -> Set.copyOf(urlsOf.apply(member)).equals(Set.copyOf(urls)))
			.findFirst()
			.or(() -> find(urls, members, urlsOf, begin))
			.or(() -> find(urls, members, urlsOf, begin + TIMEOUT_NANOS));
	}

	private static <T> Optional<T> find(List<String> urls, List<T> members, Function<T, List<String>> urlsOf,
			long deadline) {
		return members.stream().filter((member) -> isSame(urls, urlsOf.apply(member), deadline)).findFirst();
	}

	private static boolean isSame(List<String> some, List<String> others, long deadline) {
		try {
			requireSame(some, others, deadline);
			return true;
		}
		catch (FlagException ex) {
			return false;
		}
	}

	private static void requireSame(List<String> some, List<String> others, long deadline) throws FlagException {
		if (some.size() != others.size()) {
			throw new FlagException("len(" + GoText.quote(some) + ") != len(" + GoText.quote(others) + ")");
		}
		List<List<String>> expected = new ArrayList<>();
		for (String url : others) {
			expected.add(resolve(url, deadline));
		}
		for (String url : some) {
			List<String> resolved = resolve(url, deadline);
			List<String> same = expected.stream()
				.filter((each) -> !Collections.disjoint(each, resolved))
				.findFirst()
				.orElse(null);
			if (same == null) {
				throw new FlagException("resolved urls: " + GoText.quote(resolved.get(0)) + " != "
						+ GoText.quote(expected.get(0).get(0)));
			}
			expected.remove(same);
		}
	}

	/** Returns one URL for each address that the host resolves to. */
	private static List<String> resolve(String text, long deadline) throws FlagException {
		EtcdUrl url = EtcdUrl.parse(text);
		if (url.isFile() || url.hostName().equals("localhost")) {
			return List.of(text);
		}
		return Stream.of(addresses(url, deadline))
			.map((address) -> url.scheme() + "://" + host(address) + ":" + url.portName())
			.toList();
	}

	private static String host(InetAddress address) {
		String text = NetUtil.toAddressString(address);
		return text.contains(":") ? "[" + text + "]" : text;
	}

	private static InetAddress[] addresses(EtcdUrl url, long deadline) throws FlagException {
		while (true) {
			try {
				return InetAddress.getAllByName(url.hostName());
			}
			catch (UnknownHostException ex) {
				if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
					throw new FlagException("failed to resolve " + GoText.quote(url.text()) + " (lookup "
							+ url.hostName() + ": no such host)");
				}
				logger.warn("failed to resolve URL Host: {}", url.text());
				LockSupport.parkNanos(RETRY_NANOS);
			}
		}
	}

}
