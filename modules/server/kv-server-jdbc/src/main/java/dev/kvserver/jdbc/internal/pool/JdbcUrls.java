package dev.kvserver.jdbc.internal.pool;

import java.util.regex.Pattern;

import dev.kvserver.api.internal.Checks;

/** Keeps the secrets in JDBC URLs out of messages. */
public final class JdbcUrls {

	/** The scheme of a wrapping driver comes before that of the database. */
	private static final Pattern SUPPORTED = Pattern.compile("jdbc:([\\w-]+:)*(postgresql|mysql|mariadb):.*");

	private static final Pattern USER_INFO = Pattern.compile("(?i)//[^/=]*@|^[^?]*(@|password\\w*=)|;password");

	private JdbcUrls() {
	}

	/**
	 * Checks a URL before a driver sees it, since drivers log a URL that they cannot
	 * parse.
	 * @throws IllegalArgumentException if it is for an unsupported database, or has
	 * credentials outside of its parameters
	 */
	public static void check(String url) {
		Checks.require(SUPPORTED.matcher(url).matches(), "url", scheme(url),
				"a JDBC URL of PostgreSQL, MySQL or MariaDB, such as jdbc:postgresql://localhost/shop");
		Checks.require(!USER_INFO.matcher(url).find(), "url", scheme(url),
				"a user and a password only as parameters after ? or &; or set them separately");
	}

	/**
	 * Returns a URL without its parameters, or only its scheme if it has credentials
	 * outside of the parameters.
	 */
	public static String address(String url) {
		return USER_INFO.matcher(url).find() ? scheme(url) : url.replaceFirst("(?s)[?;].*", "");
	}

	private static String scheme(String url) {
		return url.replaceFirst("(?s)^((jdbc:)?[\\w-]*).*", "$1");
	}

}
