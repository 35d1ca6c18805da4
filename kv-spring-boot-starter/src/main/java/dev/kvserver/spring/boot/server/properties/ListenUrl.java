package dev.kvserver.spring.boot.server.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.PortAddresses;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import org.springframework.util.Assert;

/**
 * Parses the addresses of {@code kv.server.listen}, which are etcd's URLs with an
 * optional scheme.
 */
final class ListenUrl {

	private ListenUrl() {
	}

	/**
	 * Parses and resolves the addresses in a list property. The error for an invalid
	 * address includes its index in the list.
	 */
	static List<PortAddress> addresses(String property, List<String> texts, Serves serves, TlsProperties tls) {
		return addresses(property, texts, serves, tls.wanted(), "'kv.server.tls.bundle' or 'kv.server.tls.auto'");
	}

	/** Parses the addresses of the peer port, with or without TLS. */
	static List<PortAddress> ofPeers(List<String> texts, boolean tls) {
		return addresses("kv.cluster.listen-addresses", texts, Serves.ALL, tls,
				"'kv.cluster.secret' or 'kv.cluster.tls.bundle'");
	}

	private static List<PortAddress> addresses(String property, List<String> texts, Serves serves, boolean tls,
			String tlsProperties) {
		List<EtcdUrl> urls = new ArrayList<>();
		for (String text : texts) {
			urls.add(OptionsMapper.convert(property + "[" + urls.size() + "]", text, () -> {
				EtcdUrl url = parse(text, tls, tlsProperties);
				// Resolve the host here, so that the error for an unknown host names the
				// property.
				PortAddresses.of(List.of(url), serves);
				return url;
			}));
		}
		return PortAddresses.of(urls, serves);
	}

	private static EtcdUrl parse(String text, boolean tls, String tlsProperties) {
		String address = text.strip();
		boolean scheme = address.matches("(?i)[a-z]+://.*|unixs?:.*");
		// An empty host is often a variable without a value, so it opens no interface.
		String port = address.replaceFirst("(?i)^https?://", "");
		Assert.isTrue(!port.matches(":\\d+"), () -> "The host is missing. Use '" + address.replace(port, "*" + port)
				+ "' for all interfaces, or '" + address.replace(port, "localhost" + port) + "' for this machine only");
		EtcdUrl url;
		try {
			url = EtcdUrl.parse(scheme ? address : "https://" + address);
		}
		catch (FlagException ex) {
			throw new IllegalArgumentException(ex.getMessage(), ex);
		}
		if (scheme && url.isSecure() && !tls) {
			throw new IllegalArgumentException("For TLS, set " + tlsProperties);
		}
		return url;
	}

}
