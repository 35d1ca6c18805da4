package dev.kvserver.kotlin;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.test.util.ReflectionTestUtils;

import dev.kvserver.client.KvClient;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Runs the manual's Kotlin example as it is written there, and checks the rules beside
 * it.
 */
class KotlinPageTests {

	private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../../../docs/develop/data.md");

	private static final Pattern EXAMPLE = Pattern.compile("(?s)```kotlin\\R(import .*?)```");

	/** What the examples leave to the reader, and what the page only says in words. */
	private static final String APPLICATION = """
			import dev.kvserver.client.KvClient
			import dev.kvserver.spring.boot.data.KvTemplate
			import dev.kvserver.spring.boot.lock.KvLocked
			import kotlinx.coroutines.Dispatchers
			import kotlinx.coroutines.flow.first
			import kotlinx.coroutines.runBlocking
			import kotlinx.coroutines.withContext
			import org.springframework.boot.autoconfigure.EnableAutoConfiguration
			import org.springframework.context.annotation.Import
			import org.springframework.core.ParameterizedTypeReference
			import java.util.concurrent.ConcurrentHashMap

			data class Extended(val item: String, val count: Int, val wrapping: String = "paper", val note: String?)

			@EnableAutoConfiguration
			open class Locked {
				@KvLocked("'a'")
				open suspend fun run() {}
			}

			@JvmInline
			value class Sku(val text: String)

			data class Article(val sku: Sku, val isActive: Boolean, val size: Pair<Int, UInt>) {
				val label by lazy { sku.text.uppercase() }
				var isSold = false
			}

			@EnableAutoConfiguration
			@Import(Orders::class, Dashboard::class, Indexer::class, Reservations::class)
			class Application(private val kv: KvTemplate, private val client: KvClient) : SearchIndex {

				val indexed = ConcurrentHashMap<String, Order>()

				override suspend fun add(key: String, order: Order) {
					withContext(Dispatchers.IO) { indexed[key] = order }
				}

				fun firstFlag(): String = runBlocking { flagChanges(client).first().keyText() }

				fun extended(id: String): Extended? = kv.values("orders/", Extended::class.java).get(id)

				fun keepsArticle(): Boolean {
					val articles = kv.values("articles/", Article::class.java)
					val article = Article(Sku("a"), true, 1 to 2u).apply { isSold = true }
					articles.put("a", article)
					return articles.get("a")?.takeIf { it.isSold } == article
				}

				fun firstOfList(): Order? {
					val lists = kv.values("lists/", object : ParameterizedTypeReference<List<Order>>() {})
					lists.put("a", listOf(Order("tea", 3)))
					return lists.get("a")?.first()
				}

			}
			""";

	/** The listeners and the flow that the page describes. */
	private static final String LISTENERS = """
			import dev.kvserver.client.KvClient
			import dev.kvserver.client.watch.KvEvent
			import dev.kvserver.client.watch.KvWatchRequest
			import dev.kvserver.spring.boot.listener.KvListener
			import kotlinx.coroutines.flow.Flow
			import kotlinx.coroutines.jdk9.asFlow
			import org.springframework.stereotype.Component
			import java.util.concurrent.ConcurrentHashMap

			@Component
			class Dashboard {

				val orders = ConcurrentHashMap<String, Order>()

				@KvListener(prefix = "orders/", initialValues = true)
				fun changed(order: Order?, event: KvEvent) {
					if (order == null) orders.remove(event.keyText()) else orders[event.keyText()] = order
				}

			}

			interface SearchIndex {
				suspend fun add(key: String, order: Order)
			}

			@Component
			class Indexer(private val index: SearchIndex) {

				@KvListener(prefix = "orders/", types = [KvEvent.Type.PUT])
				suspend fun index(order: Order, event: KvEvent) {
					index.add(event.keyText(), order)
				}

			}

			fun flagChanges(client: KvClient): Flow<KvEvent> =
				client.watchPublisher(KvWatchRequest.prefix("flags/").initialValues()).asFlow()
			""";

	/** Uses the recipe for locks, and lets the tests cancel it. */
	private static final String LOCKS = """
			import dev.kvserver.client.concurrency.KvLocks
			import kotlinx.coroutines.CoroutineScope
			import kotlinx.coroutines.Dispatchers
			import kotlinx.coroutines.future.await
			import kotlinx.coroutines.future.future
			import java.util.concurrent.CompletableFuture

			class Reservations(private val locks: KvLocks) {
				fun reserve(name: String, started: CompletableFuture<Boolean>, result: CompletableFuture<String>) =
					CoroutineScope(Dispatchers.Default).future {
						locks.withLock(name) {
							started.complete(it.isHeld)
							result.await()
						}
					}
			}
			""";

	private static URLClassLoader classes;

	private static ConfigurableApplicationContext context;

	@BeforeAll
	static void start(@TempDir Path sources, @TempDir Path output) throws Exception {
		compile(sources, output);
		classes = new URLClassLoader(new URL[] { output.toUri().toURL() }, KotlinPageTests.class.getClassLoader());
		context = new SpringApplicationBuilder(new DefaultResourceLoader(classes), classes.loadClass("Application"))
			.run("--kv.server.listen.addresses=127.0.0.1:0", "--kv.server.mode=standalone");
	}

	private static void compile(Path sources, Path output) throws IOException {
		List<String> files = new ArrayList<>(List.of(APPLICATION, LISTENERS, LOCKS,
				new ClassPathResource("SuspendingLocks.kt").getContentAsString(UTF_8)));
		EXAMPLE.matcher(Files.readString(PAGE)).results().forEach((example) -> files.add(example.group(1)));
		for (int i = 0; i < files.size(); i++) {
			Files.writeString(sources.resolve("Example" + i + ".kt"), files.get(i));
		}
		ByteArrayOutputStream messages = new ByteArrayOutputStream();
		ExitCode result = new K2JVMCompiler().exec(new PrintStream(messages, true, UTF_8), "-Werror", "-no-stdlib",
				"-no-reflect", "-java-parameters", "-jvm-target", "17", "-classpath",
				System.getProperty("java.class.path"), "-d", output.toString(), sources.toString());
		assertThat(result).as(messages.toString(UTF_8)).isEqualTo(ExitCode.OK);
	}

	@AfterAll
	static void stop() throws IOException {
		context.close();
		classes.close();
	}

	@Test
	void dataClassesAreValues() throws Exception {
		assertThat(call("Orders", "find", "values")).isEqualTo("null");
		call("Orders", "addTea", "values");
		assertThat(call("Orders", "addTea", "values")).isEqualTo("Order(item=tea, count=2)");
		assertThat(call("Orders", "find", "values")).isEqualTo("Order(item=tea, count=2)");
		assertThat(call("Application", "firstOfList")).isEqualTo("Order(item=tea, count=3)");
		assertThat(call("Application", "keepsArticle")).isEqualTo("true");
	}

	@Test
	void suspendingFunctionCannotBeLocked() {
		assertThatThrownBy(
				() -> new SpringApplicationBuilder(new DefaultResourceLoader(classes), classes.loadClass("Locked"))
					.run("--kv.server.listen.enabled=false", "--kv.server.mode=standalone"))
			.hasStackTraceContaining("must not be a suspending function");
	}

	@ParameterizedTest
	@ValueSource(strings = { "result", "failure", "cancellation", "loss" })
	void recipeReleasesTheLockAtEachEndOfTheWork(String end) throws Exception {
		KvLocks locks = context.getBean(KvLocks.class);
		CompletableFuture<Boolean> started = new CompletableFuture<>();
		CompletableFuture<String> result = new CompletableFuture<>();
		CompletableFuture<String> call = reserve(end, started, result);
		assertThat(started.get(1, TimeUnit.MINUTES)).isTrue();
		switch (end) {
			case "result" -> result.complete("done");
			case "failure" -> result.completeExceptionally(new IllegalStateException());
			case "cancellation" -> call.cancel(false);
			default -> locks.releaseAll();
		}
		await("the end of the work").until(() -> call.isDone() && result.isDone() && locks.queue(end).isEmpty());
		switch (end) {
			case "result" -> assertThat(call).isCompletedWithValue("done");
			case "failure" -> assertThat(call.exceptionNow()).isInstanceOf(IllegalStateException.class);
			case "cancellation" -> assertThat(result).isCancelled();
			default -> assertThat(call.exceptionNow()).isInstanceOf(KvLockLostException.class);
		}
	}

	@Test
	void recipeLeavesTheQueueIfItsWaitIsCancelled() throws Exception {
		CompletableFuture<Boolean> started = new CompletableFuture<>();
		try (KvLocks other = new KvLocks(context.getBean(KvClient.class)); KvOwnership taken = other.acquire("taken")) {
			CompletableFuture<String> call = reserve(taken.name(), started, new CompletableFuture<>());
			await("the waiter").until(() -> other.queue(taken.name()).size() == 2);
			call.cancel(false);
			await("its departure").until(() -> other.queue(taken.name()).size() == 1);
		}
		assertThat(started).isNotDone();
	}

	private static CompletableFuture<String> reserve(Object... arguments) throws ClassNotFoundException {
		return requireNonNull(ReflectionTestUtils.invokeMethod(bean("Reservations"), "reserve", arguments));
	}

	@Test
	void newPropertiesHaveTheirDefaults() throws Exception {
		call("Orders", "addTea", "old");
		assertThat(call("Application", "extended", "old"))
			.isEqualTo("Extended(item=tea, count=1, wrapping=paper, note=null)");
	}

	@Test
	void listenerReceivesPutsAndDeletions() throws Exception {
		call("Orders", "addTea", "shown");
		await("the order").until(() -> map("Dashboard", "orders").containsKey("orders/shown"));
		context.getBean(KvClient.class).delete("orders/shown");
		await("its deletion").until(() -> !map("Dashboard", "orders").containsKey("orders/shown"));
	}

	@Test
	void listenerCanSuspend() throws Exception {
		call("Orders", "addTea", "first");
		call("Orders", "addTea", "second");
		await("the second order").until(() -> map("Application", "indexed").containsKey("orders/second"));
		assertThat(map("Application", "indexed").get("orders/first")).hasToString("Order(item=tea, count=1)");
	}

	@Test
	void flowBeginsWithTheExistingKeys() throws Exception {
		context.getBean(KvClient.class).put("flags/dark", "on");
		assertThat(call("Application", "firstFlag")).isEqualTo("flags/dark");
	}

	private static String call(String type, String function, Object... arguments) throws ClassNotFoundException {
		return String.valueOf(ReflectionTestUtils.<Object>invokeMethod(bean(type), function, arguments));
	}

	private static Map<?, ?> map(String type, String property) throws ClassNotFoundException {
		return (Map<?, ?>) requireNonNull(ReflectionTestUtils.getField(bean(type), property));
	}

	private static Object bean(String type) throws ClassNotFoundException {
		return context.getBean(classes.loadClass(type));
	}

}
