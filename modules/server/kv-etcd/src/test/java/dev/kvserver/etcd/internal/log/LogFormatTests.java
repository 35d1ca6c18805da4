package dev.kvserver.etcd.internal.log;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LogFormatTests {

	private static final Instant TIME = Instant.parse("2026-12-18T18:08:07.001002Z");

	private static LogEvent event() {
		Map<String, Object> fields = new LinkedHashMap<>();
		fields.put("text", "a\"b\\c\n\u0001\u00e4");
		fields.put("number", 5);
		fields.put("truth", true);
		fields.put("list", List.of("a", "b"));
		return new LogEvent(LogLevel.INFO, TIME, "etcd/Main", "It is", fields, null);
	}

	@Test
	void linesHaveTheFormatOfZap() {
		assertThat(LogFormat.JSON.line(event())).matches("""
				\\{"level":"info","ts":"2026-12-1\\dT\\d\\d:\\d\\d:07.001002(Z|[+-]\\d{4})","caller":"etcd/Main",\
				"msg":"It is","text":"a\\\\"b\\\\\\\\c\\\\n\\\\u0001\u00e4","number":5,"truth":true,"list":\\["a","b"]}
				""");
	}

	@Test
	void consoleFormatUsesTabs() {
		assertThat(LogFormat.CONSOLE.line(event())).contains("\tinfo\tetcd/Main\tIt is\t{\"text\": \"a")
			.endsWith(", \"number\": 5, \"truth\": true, \"list\": [\"a\", \"b\"]}\n");
		LogEvent plain = new LogEvent(LogLevel.FATAL, TIME, "a/B", "Over", Map.of(), "here\nand there");
		assertThat(LogFormat.CONSOLE.line(plain)).endsWith("\tfatal\ta/B\tOver\nhere\nand there\n");
		assertThat(LogFormat.JSON.line(plain)).endsWith("\"msg\":\"Over\",\"stacktrace\":\"here\\nand there\"}\n");
	}

}
