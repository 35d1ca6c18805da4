package dev.kvserver.server.internal.support.url;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.base.Strings;

import dev.kvserver.api.EtcdError;

/**
 * Parses peer URLs as etcd does. A URL has either a host and a port, both of which may be
 * empty, and no path, or it names a Unix domain socket. Accepts host names that Java's
 * own classes reject, for example with an underscore.
 */
public final class PeerUrls {

	private static final String NAME = "[\\w\\-.~!$&'()*+,;=\"<>\\x{80}-\\x{10ffff}]*";

	private static final String IP_6 = "\\[(?=[^\\]]*:[^\\]]*:)[0-9A-Fa-f:.]+(?:%25[\\w\\-.~]+)?]";

	private static final Pattern HTTP = Pattern.compile("(?i)(https?)(://(?:[\\w\\-.~!$&'()*+,;=:@]*@)?(?:" + NAME + "|"
			+ IP_6 + "):[0-9]*)(\\?[^#\\x00-\\x1f\\x7f]*)?(?:#|(#[\\w\\-.~!$&'()*+,;=:@/?]+))?");

	private static final Pattern UNIX = Pattern
		.compile("(?i)(unixs?)(?:://|(:(?://)?[\\w\\-.~!$&'()*+,;=@/]+(?::[0-9]*)?))");

	private PeerUrls() {
	}

	/**
	 * Validates and sorts URLs.
	 * @param urls the URLs in a request
	 * @return the URLs in etcd's format, sorted, including duplicates
	 * @throws dev.kvserver.api.EtcdException if there is no URL, or an invalid one
	 */
	public static List<String> parse(List<String> urls) {
		if (urls.isEmpty()) {
			throw EtcdError.MEMBER_BAD_URLS.exception();
		}
		return urls.stream().map((url) -> parse(url.strip())).sorted().toList();
	}

	private static String parse(String url) {
		Matcher http = HTTP.matcher(url);
		if (http.matches()) {
			return scheme(http) + escaped(part(http, 2)) + part(http, 3) + part(http, 4);
		}
		Matcher unix = UNIX.matcher(url);
		if (unix.matches()) {
			return scheme(unix) + (part(unix, 2).isEmpty() ? ":" : part(unix, 2));
		}
		throw EtcdError.MEMBER_BAD_URLS.exception();
	}

	private static String scheme(Matcher url) {
		return part(url, 1).toLowerCase(Locale.ROOT);
	}

	private static String part(Matcher url, int group) {
		return Strings.nullToEmpty(url.group(group));
	}

	/** Escapes all characters that are not ASCII. */
	private static String escaped(String host) {
		StringBuilder escaped = new StringBuilder();
		for (byte b : host.getBytes(StandardCharsets.UTF_8)) {
			escaped.append((b < 0) ? "%%%02X".formatted(b & 0xff) : String.valueOf((char) b));
		}
		return escaped.toString();
	}

}
