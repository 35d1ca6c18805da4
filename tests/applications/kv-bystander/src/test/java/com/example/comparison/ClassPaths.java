package com.example.comparison;

import java.io.File;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The class paths of the application with and without KV Server. */
final class ClassPaths {

	/**
	 * The jars that the application's own dependencies bring. Any other jar counts as
	 * ours, so that the effects of a new library of ours show as differences.
	 */
	private static final Pattern OWN_JARS = Pattern.compile("""
			(spring-(?!.*(grpc|session|health|cloud)) | tomcat- | jackson- | snakeyaml | logback- | slf4j-
			| jul-to- | log4j- | commons-logging | micrometer-(observation|commons) | jspecify | jakarta\\.
			| hibernate- | jboss-logging | antlr4- | jaxb- | txw2 | istack- | angus- | classmate
			| byte-buddy | aspectjweaver | HikariCP | mybatis | postgresql | checker-qual | mariadb-
			| junit- | opentest4j | apiguardian | mockito- | objenesis | assertj- | hamcrest | json-path
			| json-smart | accessors-smart | asm- | jsonassert | android-json | xmlunit- | awaitility
			).*\\.jar""", Pattern.COMMENTS);

	private ClassPaths() {
	}

	static String withUs() {
		return select((entry) -> !entry.getPath().contains("kv-test-support"));
	}

	static String withoutUs() {
		return select((entry) -> OWN_JARS.matcher(entry.getName()).matches()
				|| new File(entry, "com/example/parcels").isDirectory());
	}

	private static String select(Predicate<File> entries) {
		return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter((entry) -> entries.test(new File(entry)))
			.collect(Collectors.joining(File.pathSeparator));
	}

}
