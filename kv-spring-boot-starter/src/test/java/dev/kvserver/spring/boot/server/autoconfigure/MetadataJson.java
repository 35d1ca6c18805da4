package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import com.jayway.jsonpath.JsonPath;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.config.KvConfigProperties;
import org.jspecify.annotations.Nullable;

/**
 * The generated metadata of the configuration properties.
 */
public final class MetadataJson {

	private static final String PATH = "META-INF/spring-configuration-metadata.json";

	private MetadataJson() {
	}

	/** The classes of the tests have metadata of their own. */
	private static URL ofStarterWith(Class<?> type) throws IOException {
		String classes = type.getProtectionDomain().getCodeSource().getLocation().getPath();
		return Collections.list(type.getClassLoader().getResources(PATH))
			.stream()
			.filter((url) -> url.getPath().contains(classes))
			.findFirst()
			.orElseThrow();
	}

	/** Returns the values that an IDE suggests for a property of the server. */
	public static List<String> hintedValues(String property) {
		try (InputStream stream = ofStarterWith(KvServerProperties.class).openStream()) {
			return JsonPath.parse(stream).read("$.hints[?(@.name == '" + property + "')].values[*].value");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Returns the metadata of all properties by name. */
	public static SortedMap<String, Map<String, @Nullable Object>> properties() {
		SortedMap<String, Map<String, @Nullable Object>> properties = new TreeMap<>();
		for (Class<?> type : List.of(KvClientProperties.class, KvServerProperties.class, KvConfigProperties.class)) {
			try (InputStream stream = ofStarterWith(type).openStream()) {
				List<Map<String, @Nullable Object>> list = JsonPath.parse(stream).read("$.properties");
				list.forEach((property) -> properties.put(String.valueOf(property.get("name")), property));
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
		return properties;
	}

}
