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
	 * Checks a URL before a driver sees it, since drivers log one that they cannot read.
	 * @throws IllegalArgumentException if it is of another database, or has a login
	 * outside of its parameters
	 */
	public static void check(String url) {
		Checks.require(SUPPORTED.matcher(url).matches(), "url", scheme(url),
				"a JDBC URL of PostgreSQL, MySQL or MariaDB, such as jdbc:postgresql://localhost/shop");
		Checks.require(!USER_INFO.matcher(url).find(), "url", scheme(url),
				"a user and a password only as parameters after ? or &; or set them separately");
	}

	/** Returns a URL without its parameters; only the scheme if the rest has a login. */
	public static String address(String url) {
		return USER_INFO.matcher(url).find() ? scheme(url) : url.replaceFirst("(?s)[?;].*", "");
	}

	private static String scheme(String url) {
		return url.replaceFirst("(?s)^((jdbc:)?[\\w-]*).*", "$1");
	}

}
