package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.server.KvServerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.boot.SpringApplication;

import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Starts an application in a class loader in which Spring Boot reports an old version.
 */
@Tag("integration")
class OldSpringBootTests {

	@ParameterizedTest
	@CsvSource({ "true, kv-spring-boot-starter", "false, kv-spring-boot-starter-client" })
	void startFailsWithTheStarterAndItsVersions(boolean server, String starter, @TempDir Path first) throws Exception {
		writeVersion(first, "4.0.10");
		URL ofServer = KvServerFactory.class.getProtectionDomain().getCodeSource().getLocation();
		List<URL> path = new ArrayList<>(List.of(first.toUri().toURL()));
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
			if (server || !new File(entry).getCanonicalFile().equals(new File(ofServer.toURI()).getCanonicalFile())) {
				path.add(Path.of(entry).toUri().toURL());
			}
		}
		ClassLoader before = Thread.currentThread().getContextClassLoader();
		try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new),
				ClassLoader.getPlatformClassLoader())) {
			Thread.currentThread().setContextClassLoader(loader);
			Method run = loader.loadClass(SpringApplication.class.getName())
				.getMethod("run", Class.class, String[].class);
			assertThatException().isThrownBy(
					() -> run.invoke(null, Object.class, new String[] { "--spring.main.web-application-type=none" }))
				.havingCause()
				.withMessage("dev.kvserver:" + starter
						+ " supports Spring Boot 4.1 and 4.2, but this application uses 4.0.10.");
		}
		finally {
			Thread.currentThread().setContextClassLoader(before);
		}
	}

	private static void writeVersion(Path directory, String version) throws IOException {
		String name = "org/springframework/boot/SpringBootVersion";
		ClassWriter type = new ClassWriter(ClassWriter.COMPUTE_MAXS);
		type.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, name, null, "java/lang/Object", null);
		MethodVisitor method = type.visitMethod(Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC, "getVersion",
				"()Ljava/lang/String;", null, null);
		method.visitLdcInsn(version);
		method.visitInsn(Opcodes.ARETURN);
		method.visitMaxs(0, 0);
		Path file = directory.resolve(name + ".class");
		Files.createDirectories(file.getParent());
		Files.write(file, type.toByteArray());
	}

}
