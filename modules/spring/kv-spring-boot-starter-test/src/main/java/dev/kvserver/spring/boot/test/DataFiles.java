package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Loads the files of {@link KvData}. */
final class DataFiles {

	private DataFiles() {
	}

	/** Loads the files of a test method, after those of its class. */
	static void load(Class<?> type, Method method, Consumer<Map<String, String>> target) {
		load(TestContextAnnotationUtils.findMergedAnnotation(type, KvData.class), type, target);
		load(AnnotatedElementUtils.findMergedAnnotation(method, KvData.class), type, target);
	}

	private static void load(@Nullable KvData data, Class<?> type, Consumer<Map<String, String>> target) {
		if (data != null) {
			for (String location : data.value()) {
				target.accept(read(new DefaultResourceLoader(type.getClassLoader()).getResource(location)));
			}
		}
	}

	static Map<String, String> read(Resource file) {
		try {
			String json = StandardCharsets.UTF_8.newDecoder()
				.decode(ByteBuffer.wrap(file.getContentAsByteArray()))
				.toString();
			Map<String, String> entries = new LinkedHashMap<>();
			JsonParser.parseString(json)
				.getAsJsonObject()
				.entrySet()
				.forEach((member) -> entries.put(member.getKey(), text(member.getValue())));
			return entries;
		}
		catch (CharacterCodingException ex) {
			throw new IllegalArgumentException("@KvData: " + file.getDescription() + " is not UTF-8", ex);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("@KvData: " + file.getDescription() + " cannot be read", ex);
		}
		catch (JsonParseException | IllegalStateException ex) {
			throw new IllegalArgumentException("@KvData: " + file.getDescription() + " is not a JSON object", ex);
		}
	}

	private static String text(JsonElement value) {
		boolean text = value.isJsonPrimitive() && value.getAsJsonPrimitive().isString();
		return text ? value.getAsString() : value.toString();
	}

}
