package dev.kvserver.test.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import org.jspecify.annotations.Nullable;

/**
 * A jar that is nested in the {@code kv-test} jar. Thread-safe.
 * <p>
 * It is read from a temporary copy, which stays open as long as the JVM runs. Windows
 * cannot delete an open file in a shutdown hook. So the copy is opened in a mode in which
 * the operating system deletes it, even if the JVM is killed. In that mode, the copy
 * cannot be opened again by name, so its entries need a custom URL handler.
 */
final class NestedJar extends URLStreamHandler {

	private static final String DIRECTORY = "/META-INF/kv-test/";

	private final String root;

	private final JarFile file;

	private NestedJar(String name) throws IOException {
		this.root = "/" + name + "/";
		Path copy = Files.createTempFile("kv-test", ".jar");
		try (InputStream content = resource(name); OutputStream out = Files.newOutputStream(copy)) {
			content.transferTo(out);
		}
		catch (IOException ex) {
			Files.delete(copy);
			throw ex;
		}
		this.file = new JarFile(copy.toFile(), false, ZipFile.OPEN_READ | ZipFile.OPEN_DELETE, Runtime.version());
	}

	static List<NestedJar> openAll() throws IOException {
		List<NestedJar> jars = new ArrayList<>();
		try (InputStream names = resource("jars.txt")) {
			for (String name : new String(names.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
				jars.add(new NestedJar(name));
			}
		}
		return jars;
	}

	private static InputStream resource(String name) throws IOException {
		InputStream content = NestedJar.class.getResourceAsStream(DIRECTORY + name);
		if (content == null) {
			throw new FileNotFoundException("The jar of kv-test lacks " + DIRECTORY + name);
		}
		return content;
	}

	/** Returns the URL of an entry, {@code null} if there is no such entry. */
	@Nullable URL find(String name) {
		if (this.file.getEntry(name) == null) {
			return null;
		}
		try {
			return URL.of(new URI("kv-test", null, this.root + name, null), this);
		}
		catch (URISyntaxException | MalformedURLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	protected URLConnection openConnection(URL location) throws IOException {
		ZipEntry entry = this.file.getEntry(URI.create(location.toString()).getPath().substring(this.root.length()));
		if (entry == null) {
			throw new FileNotFoundException(location.toString());
		}
		return new URLConnection(location) {

			@Override
			public void connect() {
				// The file is open.
			}

			@Override
			public InputStream getInputStream() throws IOException {
				return NestedJar.this.file.getInputStream(entry);
			}

		};
	}

}
