package com.example.tickets;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.testing.Waiting;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** The pages show the code of this module, and what it does. */
@SpringBootTest
@AutoConfigureTestKv
class PagesTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	private static List<MatchResult> find(String page, String regex) throws IOException {
		return Pattern.compile(regex).matcher(Files.readString(MODULE.resolve("../../../" + page))).results().toList();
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

	@ParameterizedTest
	@ValueSource(strings = { "README.md", "docs/embed/beans.md", "docs/embed/store.md", "docs/embed/interceptors.md",
			"docs/embed/keepalive.md", "docs/embed/election-and-lock.md", "docs/embed/health-and-metrics.md" })
	void settingsArePropertiesOfTheServer(String page) throws IOException {
		List<MatchResult> blocks = find(page, "(?s)```yaml\n(.*?)```");
		assertThat(blocks).isNotEmpty();
		for (MatchResult block : blocks) {
			Resource yaml = new ByteArrayResource(block.group(1).getBytes(StandardCharsets.UTF_8));
			Binder binder = new Binder(
					ConfigurationPropertySources.from(new YamlPropertySourceLoader().load(page, yaml)));
			BindHandler strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT);
			assertThat(binder.bind("kv.server", Bindable.of(KvServerProperties.class), strict).isBound()).isTrue();
		}
	}

	@Test
	void invoiceWaitsOnlyForTheLockOfItsCustomer(@Autowired Invoices invoices, @Autowired KvLocks locks,
			@Autowired KvClient client) throws Exception {
		client.put("locks/invoices/ada/another-instance", "");
		CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> invoices.send("ada"));
		Waiting.await("a waiter").until(() -> locks.queue("invoices/ada").size() == 2);
		invoices.send("bob");
		assertThat(sent).isNotDone();
		client.delete("locks/invoices/ada/another-instance");
		sent.get();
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
