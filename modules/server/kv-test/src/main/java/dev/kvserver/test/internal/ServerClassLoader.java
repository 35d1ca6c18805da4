package dev.kvserver.test.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the jars that are nested in this one. It sees the JDK and this
 * package, and nothing else of the test's class path. All servers share one instance.
 * <p>
 * It never becomes the context class loader of a thread. The server does not need that,
 * and shared threads of the JDK would inherit it if the server happened to start them.
 */
public final class ServerClassLoader extends URLClassLoader {

	private static final String JARS = "/META-INF/kv-test/";

	private static final String SHARED_PACKAGE = ServerControls.class.getPackageName();

	private static @Nullable ServerClassLoader instance;

	static {
		registerAsParallelCapable();
	}

	private ServerClassLoader(URL[] jars) {
		super("kv-test", jars, getPlatformClassLoader());
	}

	/** Starts a server. The first call unpacks the jars. */
	public static ServerControls start(TestServerSettings settings) {
		try {
			return instance().loadClass(SHARED_PACKAGE + ".server.IsolatedServer")
				.asSubclass(ServerControls.class)
				.getConstructor(TestServerSettings.class)
				.newInstance(settings);
		}
		catch (InvocationTargetException ex) {
			throw (ex.getCause() instanceof RuntimeException failure) ? failure
					: new IllegalStateException("The test server could not start", ex.getCause());
		}
		catch (IOException | ReflectiveOperationException ex) {
			throw new IllegalStateException(
					"The test server could not be loaded from a copy of its jars in 'java.io.tmpdir'", ex);
		}
	}

	private static synchronized ServerClassLoader instance() throws IOException {
		if (instance == null) {
			instance = new ServerClassLoader(unpack());
		}
		return instance;
	}

	private static URL[] unpack() throws IOException {
		Path directory = Files.createTempDirectory("kv-test");
		directory.toFile().deleteOnExit();
		List<URL> jars = new ArrayList<>();
		for (String name : Files.readAllLines(copy("jars.txt", directory))) {
			jars.add(copy(name, directory).toUri().toURL());
		}
		return jars.toArray(URL[]::new);
	}

	private static Path copy(String name, Path directory) throws IOException {
		Path file = directory.resolve(name);
		file.toFile().deleteOnExit();
		try (InputStream content = ServerClassLoader.class.getResourceAsStream(JARS + name)) {
			if (content == null) {
				throw new FileNotFoundException("The jar of kv-test lacks " + JARS + name);
			}
			Files.copy(content, file);
		}
		return file;
	}

	@Override
	protected Class<?> findClass(String name) throws ClassNotFoundException {
		boolean shared = name.startsWith(SHARED_PACKAGE) && name.lastIndexOf('.') == SHARED_PACKAGE.length();
		return shared ? ServerControls.class.getClassLoader().loadClass(name) : super.findClass(name);
	}

}
