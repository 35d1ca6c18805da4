package dev.kvserver.spring.boot.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Loads keys from files into the server before each test method. Files declared on the
 * class are loaded before files declared on the method. A file contains a JSON object
 * with a member for each key, in the order in which they are put. Strings are stored as
 * they are, other values as JSON. The JSON must be strict, so without comments or a comma
 * after the last item, and in UTF-8 unless it has the byte order mark of UTF-16.
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface KvData {

	/**
	 * The locations of the files.
	 * @return locations such as {@code classpath:flags.json}; without {@code classpath:}
	 * they are relative to the class path as well
	 */
	String[] value();

}
