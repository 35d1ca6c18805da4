package dev.kvserver.spring.config.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.SavedText;
import dev.kvserver.client.data.KvEntry;

import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Converts keys and values to properties. Documents are read by Spring Boot's loaders, so
 * that they have the same meaning as files, and each property's origin has its line
 * number.
 */
final class ConfigDocuments {

	private static final String DOCUMENT = "data";

	private static final Pattern POSITION = Pattern.compile("line:? \\d+, column:? \\d+");

	/** In ascending order of precedence. */
	private final List<PropertySourceLoader> loaders = new ArrayList<>();

	ConfigDocuments() {
		// As with files, properties take precedence over YAML.
		SpringFactoriesLoader.loadFactories(PropertySourceLoader.class, null)
			.forEach((loader) -> this.loaders.add(0, loader));
	}

	/**
	 * Returns the properties of a source.
	 * @param source the source
	 * @param entries its keys
	 * @param activation decides which documents apply
	 * @return the properties, in ascending order of precedence
	 * @throws KvConfigException if a document cannot be read
	 */
	List<ImportedProperty> read(ConfigSource source, List<KvEntry> entries, DocumentActivation activation) {
		List<ImportedProperty> properties = new ArrayList<>();
		switch (source.format()) {
			case KEY_VALUE -> entries.forEach((entry) -> addProperty(source, entry, properties));
			case YAML -> addDocument(new YamlPropertySourceLoader(), source, DOCUMENT, entries, activation, properties);
			case PROPERTIES ->
				addDocument(new PropertiesPropertySourceLoader(), source, DOCUMENT, entries, activation, properties);
			case FILES -> this.loaders.forEach((loader) -> Arrays.stream(loader.getFileExtensions())
				.forEach((extension) -> addDocument(loader, source, extension, entries, activation, properties)));
		}
		return properties;
	}

	private static void addProperty(ConfigSource source, KvEntry entry, List<ImportedProperty> properties) {
		String name = entry.keyText().substring(source.prefix().length()).replace('/', '.');
		// Some tools create keys for folders.
		if (!name.isEmpty() && !name.endsWith(".")) {
			// The policy refuses bytes, so they only matter if the property is allowed.
			Object value = entry.value().isValidUtf8() ? text(entry) : entry.value();
			properties.add(new ImportedProperty(name, OriginTrackedValue.of(value, new KeyOrigin(entry)), entry));
		}
	}

	/** As in Spring Boot's {@code configtree:}, a single line loses its line end. */
	private static String text(KvEntry entry) {
		String text = SavedText.withoutMark(entry.text());
		if (!text.endsWith("\n") || text.indexOf('\n') < text.length() - 1) {
			return text;
		}
		return text.substring(0, text.length() - (text.endsWith("\r\n") ? 2 : 1));
	}

	private static void addDocument(PropertySourceLoader loader, ConfigSource source, String name,
			List<KvEntry> entries, DocumentActivation activation, List<ImportedProperty> properties) {
		ByteString key = ByteString.copyFromUtf8(source.prefix() + name);
		for (KvEntry entry : entries) {
			if (entry.key().equals(key)) {
				load(loader, entry, activation).forEach((document) -> addAll(document, entry, properties));
			}
		}
	}

	private static List<PropertySource<?>> load(PropertySourceLoader loader, KvEntry entry,
			DocumentActivation activation) {
		ByteString document = inUtf8(entry);
		try {
			if (loader instanceof YamlPropertySourceLoader) {
				DocumentLimits.checkYaml(entry.keyText(), document);
			}
			else if (loader instanceof PropertiesPropertySourceLoader) {
				DocumentLimits.checkProperties(entry.keyText(), document);
			}
			return loader.load(entry.keyText(), new KeyResource(entry.keyText(), document), StandardCharsets.UTF_8)
				.stream()
				.filter(activation::accepts)
				.toList();
		}
		catch (KvConfigException ex) {
			throw ex;
		}
		// The recursive parsers for properties and profile expressions can overflow the
		// stack.
		catch (IOException | RuntimeException | StackOverflowError ex) {
			throw KvConfigException.unreadable(entry.keyText(), problem(ex));
		}
	}

	/** XML is left unchanged, since it declares its own encoding. */
	private static ByteString inUtf8(KvEntry entry) {
		try {
			return entry.keyText().endsWith(".xml") ? entry.value()
					: ByteString.copyFromUtf8(SavedText.decode(entry.value().toByteArray(), "it"));
		}
		catch (IllegalArgumentException ex) {
			throw KvConfigException.unreadable(entry.keyText(), String.valueOf(ex.getMessage()));
		}
	}

	/**
	 * Returns only the exception type and the position, since parser messages quote the
	 * document, which may contain secrets.
	 */
	private static String problem(Throwable failure) {
		return POSITION.matcher(String.valueOf(failure.getMessage()))
			.results()
			.map(MatchResult::group)
			.reduce((context, position) -> position)
			.map((position) -> failure.getClass().getSimpleName() + " at " + position)
			.orElse(failure.getClass().getSimpleName());
	}

	private static void addAll(PropertySource<?> document, KvEntry entry, List<ImportedProperty> properties) {
		if (document instanceof EnumerablePropertySource<?> names) {
			for (String name : names.getPropertyNames()) {
				Object value = document.getProperty(name);
				if (value != null && !name.startsWith(DocumentActivation.PROPERTIES)) {
					Origin origin = OriginLookup.getOrigin(document, name);
					properties.add(new ImportedProperty(name, OriginTrackedValue.of(value, origin), entry));
				}
			}
		}
	}

	/** The key and revision of a property. */
	private record KeyOrigin(String key, long revision) implements Origin {

		KeyOrigin(KvEntry entry) {
			this(entry.keyText(), entry.modRevision());
		}

		@Override
		public String toString() {
			return "kv:" + this.key + " at revision " + this.revision;
		}

	}

	/** A value that is read as a file. */
	private static final class KeyResource extends ByteArrayResource {

		private final String key;

		KeyResource(String key, ByteString document) {
			super(document.toByteArray());
			this.key = key;
		}

		@Override
		public String getFilename() {
			return this.key.substring(this.key.lastIndexOf('/') + 1);
		}

		@Override
		public String getDescription() {
			return "kv:" + this.key;
		}

	}

}
