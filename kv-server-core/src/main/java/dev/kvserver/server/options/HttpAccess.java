package dev.kvserver.server.options;

import java.util.List;
import java.util.Set;

/**
 * Which web pages may send requests to the server, and under which host names the server
 * responds.
 * <p>
 * A browser lets any page send requests to any server, even on localhost, and only hides
 * the response from the page. Cross-origin requests are therefore rejected before they
 * have an effect, unless the origin is allowed. Clients other than browsers are not
 * affected.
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

	/** Copies the sets. */
	public HttpAccess {
		origins = Set.copyOf(origins);
		hosts = Set.copyOf(hosts);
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

}
