package dev.kvserver.server.options;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which web pages may send requests to the server, and under which host names the server
 * responds.
 * <p>
 * A browser lets any page send requests to any server, even on localhost, and only hides
 * the response from the page. Cross-origin requests are therefore rejected before they
 * have an effect, unless the origin is allowed. Clients other than browsers are not
 * affected.
 * <p>
 * Origins and host names are converted to the form in which browsers send them: in lower
 * case, without a final slash, and without the default port of the scheme.
 *
 * @param origins allowed origins besides the server's own; {@code *} allows all, as etcd
 * does
 * @param hosts accepted names in the {@code Host} header, without port; {@code *} or an
 * empty set accepts all
 */
public record HttpAccess(Set<String> origins, Set<String> hosts) {

	/** Stands for every origin and every host name. */
	public static final String ALL = "*";

	/** Allows everything, which is etcd's default. */
	public static final HttpAccess ANY = new HttpAccess(Set.of(ALL), Set.of(ALL));

	/** Allows pages from the server's own origin, and all non-browser clients. */
	public static final HttpAccess SAME_ORIGIN = new HttpAccess(Set.of(), Set.of(ALL));

	/** Copies and converts the sets. */
	public HttpAccess {
		origins = asSent(origins);
		hosts = asSent(hosts);
	}

	/**
	 * Creates the rules from lists, which may contain duplicates.
	 * @param origins the allowed origins
	 * @param hosts the accepted host names
	 * @return the rules
	 */
	public static HttpAccess of(List<String> origins, List<String> hosts) {
		return new HttpAccess(Set.copyOf(origins), Set.copyOf(hosts));
	}

	private static Set<String> asSent(Set<String> names) {
		return names.stream()
			.map((name) -> name.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", ""))
			.map((name) -> name.replaceFirst("^(http://.+):80$|^(https://.+):443$", "$1$2"))
			.collect(Collectors.toUnmodifiableSet());
	}

}
