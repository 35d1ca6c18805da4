package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import dev.kvserver.api.internal.SavedText;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.Assert;

/** Loads the files of {@link KvData}. */
final class DataFiles {

	private static final Pattern PLACE = Pattern.compile(" at line \\d+ column \\d+");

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
			String json = SavedText.decode(file.getContentAsByteArray(), "@KvData: " + file.getDescription());
			Map<String, String> entries = new LinkedHashMap<>();
			JsonObject object = new GsonBuilder().setStrictness(Strictness.STRICT)
				.create()
				.fromJson(json, JsonObject.class);
			Assert.notNull(object, () -> "@KvData: " + file.getDescription() + " is not a JSON object, but empty");
			object.entrySet().forEach((member) -> entries.put(member.getKey(), text(member.getValue())));
			return entries;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("@KvData: " + file.getDescription() + " cannot be read", ex);
		}
		catch (JsonParseException ex) {
			// Gson's message begins with advice for programmers.
			String place = PLACE.matcher(String.valueOf(ex.getMessage()))
				.results()
				.map(MatchResult::group)
				.findFirst()
				.orElse("");
			throw new IllegalArgumentException("@KvData: " + file.getDescription() + " is not a JSON object" + place
					+ ". JSON needs straight double quotes, and allows no comments and no comma after the last item",
					ex);
		}
	}

	private static String text(JsonElement value) {
		boolean text = value.isJsonPrimitive() && value.getAsJsonPrimitive().isString();
		return text ? value.getAsString() : value.toString();
	}

}
