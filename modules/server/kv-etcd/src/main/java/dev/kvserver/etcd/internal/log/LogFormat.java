package dev.kvserver.etcd.internal.log;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;

import com.google.gson.FormattingStyle;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonWriter;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the log, which match etcd's logger, zap: <pre>
 *   {"level":"info","ts":"2026-12-18T18:08:27.837290Z","caller":"etcd/Main","msg":"...","name":"m1"}
 *   2026-12-18T18:08:27.837290Z	info	etcd/Main	...	{"name": "m1"}
 * </pre>
 */
public enum LogFormat {

	/** One JSON object for each line. */
	JSON,
	/** Tabs between the parts, and a JSON object for the fields. */
	CONSOLE;

	private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSXX",
			Locale.ROOT);

	/**
	 * Formats a line.
	 * @param event the event
	 * @return the line with its line break
	 */
	String line(LogEvent event) {
		String time = TIME.format(event.time().atZone(ZoneId.systemDefault()));
		StringWriter line = new StringWriter(256);
		JsonWriter json = new JsonWriter(line);
		json.setSerializeNulls(false);
		// A field may be a number that is not finite.
		json.setStrictness(Strictness.LENIENT);
		try {
			if (this == JSON) {
				json.beginObject().name("level").value(event.level().text()).name("ts").value(time);
				json.name("caller").value(event.caller()).name("msg").value(event.message());
				fields(event, json).name("stacktrace").value(event.stackTrace()).endObject();
			}
			else {
				line.append(String.join("\t", time, event.level().text(), event.caller(), event.message()));
				if (!event.fields().isEmpty()) {
					line.append('\t');
					json.setFormattingStyle(FormattingStyle.COMPACT.withSpaceAfterSeparators(true));
					fields(event, json.beginObject()).endObject();
				}
				if (event.stackTrace() != null) {
					line.append('\n').append(event.stackTrace());
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return line.append('\n').toString();
	}

	private static JsonWriter fields(LogEvent event, JsonWriter json) throws IOException {
		for (Map.Entry<String, ?> field : event.fields().entrySet()) {
			value(field.getValue(), json.name(field.getKey()));
		}
		return json;
	}

	private static void value(@Nullable Object value, JsonWriter json) throws IOException {
		switch (value) {
			case null -> json.nullValue();
			case Number number -> json.value(number);
			case Boolean truth -> json.value(truth);
			case Collection<?> values -> {
				json.beginArray();
				for (Object element : values) {
					value(element, json);
				}
				json.endArray();
			}
			default -> json.value(value.toString());
		}
	}

}
