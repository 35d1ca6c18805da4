package com.example.tickets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** The pages show the code of this module, and what it does. */
@SpringBootTest
@AutoConfigureTestKv
class PagesTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	private static List<MatchResult> find(String page, String regex) throws IOException {
		return Pattern.compile(regex).matcher(Files.readString(MODULE.resolve("../../" + page))).results().toList();
	}

	@ParameterizedTest
	@ValueSource(strings = { "docs/start/guide.md", "README.md" })
	void codeIsThatOfThisModule(String page) throws IOException {
		List<MatchResult> blocks = find(page, "(?s)```java\n(.*?class (\\w+) .*?)```");
		assertThat(blocks).hasSameSizeAs(find(page, "```java")).isNotEmpty();
		for (MatchResult block : blocks) {
			assertThat(MODULE.resolve("src/test/java/com/example/tickets/" + block.group(2) + ".java")).content()
				.endsWith(block.group(1));
		}
	}

	@Test
	void requestsOfTheGuideHaveItsResponses(@Autowired WebApplicationContext context) throws IOException {
		MockMvcTester web = MockMvcTester.from(context);
		List<MatchResult> requests = find("docs/start/guide.md", "\\$ curl (-X POST )?localhost:8080(\\S+)\n(.*)");
		assertThat(requests).isNotEmpty();
		for (MatchResult request : requests) {
			assertThat(((request.group(1) != null) ? web.post() : web.get()).uri(request.group(2))).bodyText()
				.isEqualTo(request.group(3));
		}
	}

}
