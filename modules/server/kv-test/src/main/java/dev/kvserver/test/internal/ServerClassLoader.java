package dev.kvserver.test.internal;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the jars that are nested in the {@code kv-test} jar. This class
 * loader sees the JDK and this package, and nothing else of the test's class path. All
 * servers share one instance.
 * <p>
 * It never becomes the context class loader of a thread. The server does not need that,
 * and shared threads of the JDK would inherit it if the server happened to start them.
 */
public final class ServerClassLoader extends ClassLoader {

	private static final String SHARED_PACKAGE = ServerControls.class.getPackageName();

	private static @Nullable ServerClassLoader instance;

	static {
		registerAsParallelCapable();
	}

	private final List<NestedJar> jars;

	private ServerClassLoader(List<NestedJar> jars) {
		super("kv-test", getPlatformClassLoader());
		this.jars = jars;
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
			instance = new ServerClassLoader(NestedJar.openAll());
		}
		return instance;
	}

	@Override
	protected Class<?> findClass(String name) throws ClassNotFoundException {
		boolean shared = name.startsWith(SHARED_PACKAGE) && name.lastIndexOf('.') == SHARED_PACKAGE.length();
		return shared ? ServerControls.class.getClassLoader().loadClass(name) : define(name);
	}

	private Class<?> define(String name) throws ClassNotFoundException {
		URL file = findResource(name.replace('.', '/') + ".class");
		if (file == null) {
			throw new ClassNotFoundException(name);
		}
		try (InputStream content = file.openStream()) {
			byte[] bytes = content.readAllBytes();
			return defineClass(name, bytes, 0, bytes.length);
		}
		catch (IOException ex) {
			throw new ClassNotFoundException(name, ex);
		}
	}

	@Override
	protected @Nullable URL findResource(String name) {
		return find(name).findFirst().orElse(null);
	}

	@Override
	protected Enumeration<URL> findResources(String name) {
		return Collections.enumeration(find(name).toList());
	}

	private Stream<URL> find(String name) {
		return this.jars.stream().map((jar) -> jar.find(name)).filter(Objects::nonNull);
	}

}
