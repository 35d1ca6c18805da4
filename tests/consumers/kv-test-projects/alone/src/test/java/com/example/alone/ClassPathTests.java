package com.example.alone;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

import dev.kvserver.test.KvTestServer;
import org.junit.Test;

import static org.junit.Assert.assertEquals;

public class ClassPathTests {

	private final List<File> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
		.filter((entry) -> entry.endsWith(".jar"))
		.map(File::new)
		.toList();

	@Test
	public void noOtherJarIsAdded() {
		assertEquals(List.of("kv-test", "junit", "hamcrest-core"),
				this.jars.stream().map((jar) -> jar.getName().replaceFirst("-\\d.*", "")).toList());
	}

	/** A framework would find other classes, services or settings. */
	@Test
	public void theJarHasOnlyItsOwnFiles() throws IOException {
		String own = ".*/|dev/kvserver/test/.*|META-INF/(kv-test/|maven/|MANIFEST|LICENSE|NOTICE).*";
		try (JarFile jar = new JarFile(this.jars.get(0))) {
			assertEquals(List.of(), jar.stream().map(JarEntry::getName).filter((name) -> !name.matches(own)).toList());
		}
	}

	@Test
	public void theServerNeedsNothingElse() {
		try (KvTestServer etcd = KvTestServer.start()) {
			etcd.put("color", "blue");
			assertEquals("blue", etcd.get("color"));
		}
	}

}
