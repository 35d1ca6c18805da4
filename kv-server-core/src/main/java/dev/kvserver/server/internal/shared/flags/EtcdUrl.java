package dev.kvserver.server.internal.shared.flags;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import dev.kvserver.api.EtcdError;
import io.netty.util.NetUtil;

/**
 * A URL to listen on or to advertise. Invalid URLs are rejected with the same error
 * messages as in etcd and Go.
 *
 * @param scheme {@code http}, {@code https}, {@code unix} or {@code unixs}
 * @param host the host and port as written, with an IPv6 address in brackets. For a Unix
 * domain socket, the first part of its path, which may be empty
 * @param path the rest of the path of a Unix domain socket; otherwise empty
 * @param text the whole URL, as etcd prints it
 */
public record EtcdUrl(String scheme, String host, String path, String text) {

	private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)?:(.*)", Pattern.DOTALL);

	private static final Pattern HOST_END = Pattern.compile("[/?#]");

	private static final Pattern BAD_CHARACTER = Pattern.compile("[ #/?@^`{|}\\\\]");

	private static final Pattern USER = Pattern.compile("[\\w\\-.~!$&'()*+,;=:@%]*");

	private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2}).{0,2}");

	/** A host may only have escapes for characters that are not ASCII. */
	private static final Pattern BAD_HOST_ESCAPE = Pattern.compile("%(?![89A-Fa-f]\\p{XDigit}).{0,2}");

	/** Only escapes the characters of a valid host that are not ASCII. */
	private static final Escaper HOST_ESCAPER = new PercentEscaper("!\"$%&'()*+,-.:;<=>[]_~", false);

	/** The escaped percent sign before the zone of an IPv6 address. */
	private static final String ZONE = "%25";

	private static final Pattern PORT = Pattern.compile("(:\\d*)?");

	/** A name or address, a colon, and a port that may be empty. */
	private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[([^\\[\\]]*)]|([^:\\[\\]]*)):([^:\\[\\]]*)");

	/**
	 * Parses a comma-separated list of URLs.
	 * @param text the list
	 * @return the sorted URLs without duplicates
	 * @throws FlagException if etcd rejects one of them
	 */
	public static List<EtcdUrl> parseAll(String text) throws FlagException {
		TreeMap<String, EtcdUrl> urls = new TreeMap<>();
		for (String part : text.split(",", -1)) {
			EtcdUrl url = parse(part.strip());
			urls.putIfAbsent(url.text(), url);
		}
		return List.copyOf(urls.values());
	}

	/**
	 * Parses a comma-separated list of members, each as {@code name=URL}. A member with
	 * several URLs occurs several times. As in etcd, empty entries are ignored.
	 * @param text the list
	 * @return the sorted URLs by name, in the order of the list. A missing name is empty
	 * @throws FlagException if etcd rejects one of the URLs
	 */
	public static Map<String, List<String>> parseMembers(String text) throws FlagException {
		Map<String, List<String>> members = new LinkedHashMap<>();
		for (String part : text.split(",", -1)) {
			if (part.isBlank()) {
				continue;
			}
			int equals = part.indexOf('=');
			String name = (equals < 0) ? "" : part.substring(0, equals).strip();
			String url = parse(part.substring(equals + 1).strip()).text();
			members.computeIfAbsent(name, (any) -> new ArrayList<>()).add(url);
		}
		members.values().forEach((urls) -> urls.sort(null));
		return members;
	}

	/**
	 * Validates and sorts the peer URLs of a member.
	 * @param urls the URLs in a request or in the options
	 * @return their texts, sorted, including duplicates
	 * @throws dev.kvserver.api.EtcdException {@code MEMBER_BAD_URLS} if there is no URL,
	 * or an invalid one
	 */
	public static List<String> ofMember(List<String> urls) {
		List<String> texts = new ArrayList<>();
		try {
			for (String url : urls) {
				texts.add(parse(url.strip()).text());
			}
		}
		catch (FlagException ex) {
			throw EtcdError.MEMBER_BAD_URLS.exception();
		}
		if (texts.isEmpty()) {
			throw EtcdError.MEMBER_BAD_URLS.exception();
		}
		return texts.stream().sorted().toList();
	}

	/**
	 * Parses a URL.
	 * @param text the URL
	 * @return the URL
	 * @throws FlagException if etcd rejects it
	 */
	public static EtcdUrl parse(String text) throws FlagException {
		EtcdUrl url = split(text);
		switch (url.scheme()) {
			case "http", "https" -> {
				if (!HOST_AND_PORT.matcher(url.host()).matches()) {
					throw new FlagException("URL address does not have the form \"host:port\": " + text);
				}
				if (!url.path().isEmpty()) {
					throw new FlagException("URL must not contain a path: " + text);
				}
			}
			case "unix", "unixs" -> {
			}
			default -> throw new FlagException("URL scheme must be http, https, unix, or unixs: " + text);
		}
		return url;
	}

	/**
	 * Returns the host and the port of a URL. Unlike {@link java.net.URI}, it accepts all
	 * host names that Go accepts, for example with an underscore.
	 * @param text the URL
	 * @return the unresolved address; empty for a Unix domain socket, and if the URL is
	 * invalid or lacks the host or the port
	 */
	public static Optional<InetSocketAddress> address(String text) {
		try {
			EtcdUrl url = parse(text);
			return (url.isFile() || url.hostName().isEmpty()) ? Optional.empty()
					: Optional.of(InetSocketAddress.createUnresolved(url.hostName(), Integer.parseInt(url.portName())));
		}
		catch (FlagException | IllegalArgumentException ex) {
			return Optional.empty();
		}
	}

	/** Splits a URL as Go does, as far as needed to produce the same errors. */
	private static EtcdUrl split(String text) throws FlagException {
		if (text.chars().anyMatch((c) -> c < ' ' || c == 0x7f)) {
			throw invalid(text, "net/url: invalid control character in URL");
		}
		Matcher matcher = SCHEME.matcher(text);
		String scheme = "";
		String rest = text;
		if (matcher.matches()) {
			if (matcher.group(1) == null) {
				throw invalid(text, "missing protocol scheme");
			}
			scheme = matcher.group(1).toLowerCase(Locale.ROOT);
			rest = matcher.group(2);
		}
		else if (text.split("/", 2)[0].contains(":")) {
			throw invalid(text, "first path segment in URL cannot contain colon");
		}
		if (rest.contains("#")) {
			requireEscapes(text, BAD_ESCAPE, rest.substring(rest.indexOf('#')));
			rest = (rest.indexOf('#') == rest.length() - 1) ? rest.substring(0, rest.length() - 1) : rest;
		}
		String start = scheme.isEmpty() ? "" : scheme + ":";
		if (!rest.startsWith("//")) {
			return new EtcdUrl(scheme, "", rest, start + rest);
		}
		Matcher end = HOST_END.matcher(rest);
		int hostEnd = end.find(2) ? end.start() : rest.length();
		int hostStart = Math.max(2, rest.lastIndexOf('@', hostEnd - 1) + 1);
		String user = rest.substring(2, hostStart);
		String host = rest.substring(hostStart, hostEnd);
		String tail = rest.substring(hostEnd);
		requireHost(text, host);
		if (!USER.matcher(user).matches()) {
			throw invalid(text, "net/url: invalid userinfo");
		}
		requireEscapes(text, BAD_ESCAPE, user);
		String printed = rest.equals("//") ? start : start + "//" + user + HOST_ESCAPER.escape(host) + tail;
		return new EtcdUrl(scheme, host, tail.startsWith("/") ? tail : "", printed);
	}

	private static void requireHost(String text, String host) throws FlagException {
		int bracket = host.lastIndexOf(']');
		if (host.startsWith("[") && bracket < 0) {
			throw invalid(text, "missing ']' in host");
		}
		int colon = host.indexOf(':', bracket + 1);
		int portStart = (bracket >= 0) ? bracket + 1 : colon;
		String port = (portStart < 0) ? "" : host.substring(portStart);
		if (!PORT.matcher(port).matches()) {
			throw invalid(text, "invalid port " + GoText.quote(port) + " after host");
		}
		requireEscapes(text, BAD_HOST_ESCAPE, host.startsWith("[") ? host.replaceFirst(ZONE, "") : host);
		if (host.startsWith("[") && !NetUtil.isValidIpV6Address(host.substring(1, bracket))) {
			throw invalid(text, "invalid IP-literal");
		}
		Matcher character = BAD_CHARACTER.matcher(host);
		if (character.find()) {
			throw invalid(text, "invalid character " + GoText.quote(character.group()) + " in host name");
		}
	}

	private static void requireEscapes(String text, Pattern bad, String part) throws FlagException {
		Matcher escape = bad.matcher(part);
		if (escape.find()) {
			throw invalid(text, "invalid URL escape " + GoText.quote(escape.group()));
		}
	}

	private static FlagException invalid(String text, String reason) {
		return new FlagException("parse " + GoText.quote(text) + ": " + reason);
	}

	/**
	 * Whether this is the URL of a Unix domain socket.
	 * @return {@code true} for the schemes {@code unix} and {@code unixs}
	 */
	public boolean isFile() {
		return this.scheme.startsWith("unix");
	}

	/**
	 * Whether connections use TLS.
	 * @return {@code true} for the schemes {@code https} and {@code unixs}
	 */
	public boolean isSecure() {
		return this.scheme.equals("https") || this.scheme.equals("unixs");
	}

	/**
	 * The path of a Unix domain socket.
	 * @return the path, which is relative if the URL has a host
	 */
	public String file() {
		return this.host + this.path;
	}

	/**
	 * The host name or IP address.
	 * @return the host without brackets and escapes, may be empty
	 */
	public String hostName() {
		Matcher matcher = matcher();
		return (matcher.group(1) != null) ? matcher.group(1).replaceFirst(ZONE, "%") : matcher.group(2);
	}

	/**
	 * The port.
	 * @return the text after the last colon, which may be empty or a service name
	 */
	public String portName() {
		return matcher().group(3);
	}

	private Matcher matcher() {
		Matcher matcher = HOST_AND_PORT.matcher(this.host);
		if (!matcher.matches()) {
			throw new IllegalStateException("No host and port: " + this.text);
		}
		return matcher;
	}

	/** The texts of URLs. */
	public static List<String> texts(List<EtcdUrl> urls) {
		return urls.stream().map(EtcdUrl::text).toList();
	}

	@Override
	public String toString() {
		return this.text;
	}

}
