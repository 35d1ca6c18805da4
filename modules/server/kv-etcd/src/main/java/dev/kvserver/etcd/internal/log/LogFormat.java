package dev.kvserver.etcd.internal.log;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HexFormat;

import com.google.common.base.Strings;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the log, which match etcd's logger, zap: <pre>
 *   {"level":"info","ts":"2026-12-18T18:08:27.837290Z","caller":"etcd/Main","msg":"...","name":"m1"}
 *   2026-12-18T18:08:27.837290Z	info	etcd/Main	...	{"name": "m1"}
 * </pre>
 */
public enum LogFormat {

	/** One JSON object for each line. */
	JSON(",", ":"),
	/** Tabs between the parts, and a JSON object for the fields. */
	CONSOLE(", ", ": ");

	private static final int MICROS = 1_000;

	private final String comma;

	private final String colon;

	LogFormat(String comma, String colon) {
		this.comma = comma;
		this.colon = colon;
	}

	/**
	 * Formats a line.
	 * @param event the event
	 * @return the line with its line break
	 */
	String line(LogEvent event) {
		StringBuilder line = new StringBuilder(256);
		if (this == JSON) {
			line.append("{\"level\":\"").append(event.level().text()).append("\",\"ts\":\"");
			time(event.time(), line);
			line.append('"');
			field("caller", event.caller(), line);
			field("msg", event.message(), line);
			fields(event, line);
			field("stacktrace", event.stackTrace(), line);
			return line.append("}\n").toString();
		}
		time(event.time(), line);
		line.append('\t').append(event.level().text()).append('\t').append(event.caller()).append('\t');
		line.append(event.message());
		if (!event.fields().isEmpty()) {
			int start = line.append('\t').length();
			fields(event, line);
			line.replace(start, start + this.comma.length(), "{").append('}');
		}
		if (event.stackTrace() != null) {
			line.append('\n').append(event.stackTrace());
		}
		return line.append('\n').toString();
	}

	private void fields(LogEvent event, StringBuilder line) {
		event.fields().forEach((name, value) -> field(name, value, line));
	}

	private void field(String name, @Nullable Object value, StringBuilder line) {
		if (value != null) {
			line.append(this.comma);
			quote(name, line);
			line.append(this.colon);
			value(value, line);
		}
	}

	private void value(Object value, StringBuilder line) {
		if (value instanceof Number || value instanceof Boolean) {
			line.append(value);
		}
		else if (value instanceof Collection<?> values) {
			String separator = "";
			line.append('[');
			for (Object element : values) {
				value(element, line.append(separator));
				separator = this.comma;
			}
			line.append(']');
		}
		else {
			quote(value.toString(), line);
		}
	}

	private static void quote(String text, StringBuilder line) {
		line.append('"');
		for (int i = 0; i < text.length(); i++) {
			char c = text.charAt(i);
			switch (c) {
				case '"', '\\' -> line.append('\\').append(c);
				case '\n' -> line.append("\\n");
				case '\r' -> line.append("\\r");
				case '\t' -> line.append("\\t");
				default -> {
					if (c < ' ') {
						line.append("\\u00").append(HexFormat.of().toHexDigits((byte) c));
					}
					else {
						line.append(c);
					}
				}
			}
		}
		line.append('"');
	}

	/**
	 * Formats a time like Go's layout {@code 2006-01-02T15:04:05.000000Z0700}. A
	 * DateTimeFormatter would slow down startup.
	 */
	private static void time(Instant time, StringBuilder line) {
		ZoneOffset offset = ZoneId.systemDefault().getRules().getOffset(time);
		LocalDateTime local = LocalDateTime.ofEpochSecond(time.getEpochSecond(), time.getNano(), offset);
		number(local.getYear(), 4, line);
		number(local.getMonthValue(), 2, line.append('-'));
		number(local.getDayOfMonth(), 2, line.append('-'));
		number(local.getHour(), 2, line.append('T'));
		number(local.getMinute(), 2, line.append(':'));
		number(local.getSecond(), 2, line.append(':'));
		number(local.getNano() / MICROS, 6, line.append('.'));
		int minutes = offset.getTotalSeconds() / 60;
		if (minutes == 0) {
			line.append('Z');
			return;
		}
		number(Math.abs(minutes) / 60, 2, line.append((minutes < 0) ? '-' : '+'));
		number(Math.abs(minutes) % 60, 2, line);
	}

	private static void number(int value, int digits, StringBuilder line) {
		line.append(Strings.padStart(Integer.toString(value), digits, '0'));
	}

}
