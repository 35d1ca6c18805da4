package dev.kvserver.spring.boot.lock;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import jakarta.servlet.http.HttpServletRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.stereotype.Controller;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.servlet.View;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.servlet.handler.MappedInterceptor;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

/**
 * The interceptor without a database. An application with one is among the drop-in tests.
 */
@Timeout(120)
class KvRequestLockTests {

	private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(
			InMemoryServer.class, KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class, Visits.class);

	private static final KvLocks locks = context.getBean(KvLocks.class);

	private static final List<String> seen = new CopyOnWriteArrayList<>();

	private static final MockMvc mvc = MockMvcBuilders.standaloneSetup(new Owners())
		.addInterceptors(
				new KvRequestLock(locks, "/owners/{ownerId}/**", "owners/{ownerId}", Long.class)
					.withMaxWait(Duration.ZERO),
				new KvRequestLock(locks, "/{tenant}/pets/{pet:.+}", "pets/{pet}/{tenant}", UUID.class, String.class))
		.build();

	@AfterAll
	static void stop() {
		context.close();
	}

	@AfterEach
	void nothingIsLeft() {
		seen.clear();
		assertThat(locks.held()).isEmpty();
	}

	private static String held() {
		return locks.held().stream().map(KvOwnership::name).toList().toString();
	}

	private static String send(String path) throws Exception {
		return mvc.perform(post(URI.create(path))).andReturn().getResponse().getContentAsString();
	}

	@ParameterizedTest
	@CsvSource({ "/owners/7, [owners/7]", "/owners/07, [owners/7]", "/owners/+7, [owners/7]", "/owners/0x7, [owners/7]",
			"/owners/%37, [owners/7]", "/owners/7;a=b, [owners/7]", "/owners/07/visits, [owners/7]", "/owners/new, []",
			"/owners/07.json, [owners/7]", "/owners/7th, []", "/owners/new/pets/7, []", "/vets, []",
			"/owners/07:archive, [owners/7]",
			"/north/pets/A-B-C-D-E, [pets/0000000a-000b-000c-000d-00000000000e/north]" })
	void allSpellingsOfAnIdTakeOneLock(String path, String held) throws Exception {
		assertThat(send(path)).isEqualTo(held);
	}

	@ParameterizedTest
	@ValueSource(strings = { "7,8", "$1", "ada" })
	void variableOfTheHandlerThatIsNoIdNeedsTheTypeString(String segment) throws Exception {
		String path = "/owners/" + segment + "/alias";
		assertThat(mvc.perform(post(path)).andReturn().getResponse().getStatus()).isEqualTo(400);
		MockMvc byText = MockMvcBuilders.standaloneSetup(new Owners())
			.addInterceptors(new KvRequestLock(locks, "/owners/{idOrSlug}/**", "owners/{idOrSlug}", String.class))
			.build();
		assertThat(byText.perform(post(path)).andReturn().getResponse().getContentAsString())
			.isEqualTo("[owners/" + segment + "]");
	}

	@ParameterizedTest
	@CsvSource({ "/owners/07, 200 [owners/7]", "/owners/7:archive, 200 [owners/7]", "/owners/new, 200 []",
			"'/owners/7,8', 400" })
	void functionalEndpointsFollowTheSameRules(String path, String expected) throws Exception {
		HandlerFunction<ServerResponse> handler = (request) -> ServerResponse.ok().body(held());
		MockMvc functional = MockMvcBuilders
			.routerFunctions(RouterFunctions.route()
				.POST("/owners/new", handler)
				.POST("/owners/{id}:archive", handler)
				.POST("/owners/{id}", handler)
				.build())
			.addInterceptors(new KvRequestLock(locks, "/owners/{ownerId}/**", "owners/{ownerId}", Long.class))
			.build();
		MockHttpServletResponse response = functional.perform(post(path)).andReturn().getResponse();
		assertThat((response.getStatus() + " " + response.getContentAsString()).strip()).isEqualTo(expected);
	}

	@Test
	void lockIsReleasedBeforeTheView() throws Exception {
		send("/owners/7/page");
		assertThat(seen).containsExactly("[owners/7]", "[]");
	}

	@Test
	void lockIsReleasedAfterAnException() {
		assertThatThrownBy(() -> send("/owners/7/failure")).hasRootCauseMessage("[owners/7]");
	}

	@Test
	void requestFailsIfItsLockWasLost() {
		assertThatThrownBy(() -> send("/owners/7/loss")).hasCauseInstanceOf(KvLockLostException.class);
		assertThat(seen).isEmpty();
	}

	@Test
	void handlerDoesNotRunWithoutItsLock() throws InterruptedException {
		try (KvOwnership taken = locks.acquire("owners/8")) {
			assertThatThrownBy(() -> send("/owners/8/page")).cause()
				.isInstanceOf(KvLockTimeoutException.class)
				.hasMessage("The lock '" + taken.name() + "' was not acquired within 0ms");
		}
		assertThat(seen).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "callable", "future", "mono", "events", "stream", "hidden-callable", "hidden-result",
			"servlet" })
	void asynchronousHandlerIsRefusedBeforeItsWorkRuns(String path) {
		assertThatThrownBy(() -> send("/owners/7/" + path)).cause()
			.isInstanceOf(IllegalStateException.class)
			.hasMessageContainingAll("'owners/7'", "Owners#", "asynchronous", "acquireAsync");
		assertThat(seen).isEmpty();
	}

	@Test
	void asynchronousHandlerWorksIfItsPathIsExcluded() throws Exception {
		MockMvc excluding = MockMvcBuilders.standaloneSetup(new Owners())
			.addInterceptors(new MappedInterceptor(null, new String[] { "/owners/*/future" },
					new KvRequestLock(locks, "/owners/{id}/**", "owners/{id}", Long.class)))
			.build();
		assertThat(excluding.perform(post("/owners/7/future")).andReturn().getAsyncResult(60_000))
			.isEqualTo("[owners/7]");
	}

	@Test
	void mistakesAreNamed() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new KvRequestLock(locks, "/owners/{ownerId}", "owners/{id}", Long.class))
			.withMessageContaining("no variable {id}");
		assertThatIllegalArgumentException().isThrownBy(() -> new KvRequestLock(locks, "/owners/{id}", "owners/{id}"))
			.withMessageContaining("needs one type");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new KvRequestLock(locks, "/owners/{id}", "owners/{id}", Visits.class))
			.withMessageContaining("the type of the id");
		assertThatIllegalArgumentException().isThrownBy(() -> new KvRequestLock(locks, "/owners/{id", "owners"));
		assertThatIllegalArgumentException().isThrownBy(() -> new KvRequestLock(locks, "/**", ""));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new KvRequestLock(locks, "/**", "all").withMaxWait(Duration.ofSeconds(-1)));
	}

	static class Visits {

		@KvLocked(value = "'owners/' + #owner", maxWait = "0")
		String add(long owner) {
			return held();
		}

	}

	@Controller
	static class Owners {

		private static <T> T ran(T result) {
			seen.add(held());
			return result;
		}

		@ResponseBody
		@PostMapping({ "/owners/{id}", "/owners/new", "/owners/{name}/alias", "/owners/{id}:archive",
				"/owners/{id}.json", "/owners/{id}th", "/owners/new/pets/{id}", "/vets", "/{tenant}/pets/{id}" })
		String locks() {
			return held();
		}

		@ResponseBody
		@PostMapping("/owners/{id}/visits")
		String visit(@PathVariable long id) {
			return context.getBean(Visits.class).add(id);
		}

		@PostMapping("/owners/{id}/page")
		View page() {
			return ran((model, request, response) -> seen.add(held()));
		}

		@PostMapping("/owners/{id}/failure")
		void failure() {
			throw new UnsupportedOperationException(held());
		}

		@PostMapping("/owners/{id}/loss")
		View loss() {
			locks.releaseAll();
			return (model, request, response) -> seen.add("view");
		}

		@PostMapping("/owners/{id}/callable")
		Callable<String> callable() {
			return ran(() -> "");
		}

		@ResponseBody
		@PostMapping("/owners/{id}/future")
		CompletableFuture<String> future() {
			return ran(locks.acquireAsync("owners/7").thenApply((lock) -> {
				try (lock) {
					return held();
				}
			}));
		}

		@PostMapping("/owners/{id}/mono")
		Mono<String> mono() {
			return ran(Mono.empty());
		}

		@PostMapping("/owners/{id}/events")
		SseEmitter events() {
			return ran(new SseEmitter());
		}

		@PostMapping("/owners/{id}/stream")
		ResponseEntity<StreamingResponseBody> stream() {
			return ran(ResponseEntity.noContent().build());
		}

		@PostMapping("/owners/{id}/hidden-callable")
		Object hiddenCallable() {
			return (Callable<String>) () -> ran("");
		}

		@PostMapping("/owners/{id}/hidden-result")
		Object hiddenResult() {
			return new DeferredResult<>();
		}

		@ResponseBody
		@PostMapping("/owners/{id}/servlet")
		void servlet(HttpServletRequest request) {
			request.startAsync();
		}

	}

}
