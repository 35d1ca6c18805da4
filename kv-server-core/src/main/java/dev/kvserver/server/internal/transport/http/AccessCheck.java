package dev.kvserver.server.internal.transport.http;

import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.options.HttpAccess;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link HttpAccess} to requests (etcd-contract section 4.1, access controller).
 * <p>
 * The origin of a web page only contains a host name, and the owner of
 * {@code evil.example} can resolve it to 127.0.0.1 ("DNS rebinding"). The server's own
 * web pages are therefore recognized by an IP address, {@code localhost}, TLS, or a
 * configured name.
 * <p>
 * etcd's default allows every origin. That default does not apply to the
 * {@link WebPages}, since users do not expect other sites to have access to them.
 */
final class AccessCheck {

	private static final AsciiString FETCH_SITE = AsciiString.cached("sec-fetch-site");

	private static final AsciiString FETCH_DESTINATION = AsciiString.cached("sec-fetch-dest");

	private static final AsciiString FETCH_MODE = AsciiString.cached("sec-fetch-mode");

	private final HttpAccess access;

	private final boolean forPages;

	AccessCheck(HttpAccess access, boolean forPages) {
		this.access = access;
		this.forPages = forPages;
	}

	/**
	 * The response to a request for an unknown host; {@code null} if the host is allowed.
	 */
	@Nullable KvHttpResponse checkHost(HttpRequest head) {
		String host = host(authority(head));
		Set<String> hosts = this.access.hosts();
		if (hosts.isEmpty() || hosts.contains(HttpAccess.ALL) || isListedHost(host)) {
			return null;
		}
		return KvHttpResponse.error(421, """

				etcd received your request, but the Host header was unrecognized.

				To fix this, choose one of the following options:
				- Enable TLS, then any HTTPS request will be allowed.
				- Add the hostname you want to use to the whitelist in settings.
				  - e.g. etcd --host-whitelist "%s"

				This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
				""".formatted(host));
	}

	/**
	 * The response to a request without TLS that may be the result of DNS rebinding;
	 * {@code null} for others. After DNS rebinding, a GET has no {@code Origin} header,
	 * so only the host name reveals the attack. Programs, however, may use any name that
	 * resolves to the server. An unknown name is therefore only rejected if a browser has
	 * sent it, or if it is a domain name and the request has arrived on the loopback
	 * interface.
	 * @param head the request
	 * @param loopback whether it was received at a loopback address
	 * @param checked whether a name has to be checked for the target of the request
	 */
	@Nullable KvHttpResponse checkDnsRebinding(HttpRequest head, boolean loopback, Predicate<String> checked) {
		String host = host(authority(head)).toLowerCase(Locale.ROOT);
		if (!checked.test(host) || isOwnHost(host) || !(comesFromBrowser(head) || (loopback && host.contains(".")))) {
			return null;
		}
		return KvHttpResponse.error(421, """
				Refused: a web page could have made this request by DNS rebinding. If '%1$s' is a name of this server,
				set 'kv.server.http.allowed-hosts' (etcd: --host-whitelist) to '*,%1$s', or use TLS.\
				""".formatted(host));
	}

	/**
	 * Detects a browser by its user agent or, since a page can override that, by
	 * {@code Accept-Language} without {@code Sec-Fetch-Mode}. Node.js sends both headers,
	 * whereas browsers omit the mode for a host name without TLS.
	 */
	private static boolean comesFromBrowser(HttpRequest head) {
		return head.headers().get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")
				|| (head.headers().contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !head.headers().contains(FETCH_MODE));
	}

	/**
	 * The response to a request from a web page that is not allowed; {@code null} if it
	 * is allowed, or if the client is not a browser.
	 * @param head the request
	 * @param secure whether the request was received over TLS
	 */
	@Nullable KvHttpResponse crossOrigin(HttpRequest head, boolean secure) {
		String origin = origin(head, secure);
		if (allowsAll() || (origin != null && isListed(origin)) || isNavigation(head)
				|| isSameOrigin(head, origin, secure)) {
			return null;
		}
		return KvHttpResponse.error(403, """
				Refused: the request was made by a web page of another origin%s.

				To allow this origin, add it to 'kv.server.http.allowed-origins' (etcd: --cors).\
				""".formatted((origin != null) ? ", " + origin : ""));
	}

	/**
	 * Returns the origin of a request, {@code null} if it is unknown. Without TLS, a
	 * browser's GET has no origin, so for web pages it is derived from the host. The user
	 * then sees the rejection when the page loads, instead of failing API calls later.
	 */
	private @Nullable String origin(HttpRequest head, boolean secure) {
		String origin = head.headers().get(HttpHeaderNames.ORIGIN);
		boolean implied = origin == null && this.forPages && !secure && !head.headers().contains(FETCH_SITE);
		return implied ? "http://" + authority(head) : origin;
	}

	private boolean allowsAll() {
		return !this.forPages && this.access.origins().contains(HttpAccess.ALL);
	}

	private boolean isListed(String origin) {
		return !origin.equals(HttpAccess.ALL) && this.access.origins().contains(origin.toLowerCase(Locale.ROOT));
	}

	/** The value of {@code Access-Control-Allow-Origin}, {@code null} for none. */
	@Nullable String allowedOrigin(HttpRequest head) {
		if (allowsAll()) {
			return HttpAccess.ALL;
		}
		String origin = head.headers().get(HttpHeaderNames.ORIGIN, "");
		return isListed(origin) ? origin : null;
	}

	/**
	 * Whether the user follows a link to this server. The browser then shows the response
	 * in a page of its own, and the page with the link cannot read it.
	 */
	private static boolean isNavigation(HttpRequest head) {
		return head.method().equals(HttpMethod.GET) && !head.headers().contains(HttpHeaderNames.ORIGIN)
				&& head.headers().contains(FETCH_DESTINATION, "document", false);
	}

	private boolean isSameOrigin(HttpRequest head, @Nullable String origin, boolean secure) {
		String site = head.headers().get(FETCH_SITE);
		String authority = authority(head);
		if (site != null && !site.equals("same-origin") && !site.equals("none")) {
			return false;
		}
		if (origin == null) {
			return true;
		}
		// As seen by the browser; there may be a proxy in between.
		boolean encrypted = origin.startsWith("https://");
		boolean same = site != null || origin.equalsIgnoreCase((encrypted ? "https://" : "http://") + authority);
		return same && (encrypted || (secure ? site != null : isOwnHost(host(authority))));
	}

	/**
	 * Whether the host is configured, or is one that others cannot resolve to this
	 * server.
	 */
	private boolean isOwnHost(String host) {
		return host.equals("localhost") || host.endsWith(".localhost") || NetUtil.isValidIpV4Address(host)
				|| NetUtil.isValidIpV6Address(host) || isListedHost(host);
	}

	private boolean isListedHost(String host) {
		return this.access.hosts().contains(host.toLowerCase(Locale.ROOT));
	}

	/** The host that the client has addressed, with the port unless it is the default. */
	private static String authority(HttpRequest head) {
		String authority = RequestTarget.authority(head.uri());
		return (authority != null) ? authority : head.headers().get(HttpHeaderNames.HOST, "");
	}

	/** The host without the port. */
	private static String host(String host) {
		int colon = host.lastIndexOf(':');
		if (host.startsWith("[")) {
			int end = host.indexOf("]:");
			return (end > 0 && end + 1 == colon) ? host.substring(1, end) : host;
		}
		return (colon >= 0 && host.indexOf(':') == colon) ? host.substring(0, colon) : host;
	}

}
