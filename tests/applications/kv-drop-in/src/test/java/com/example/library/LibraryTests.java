package com.example.library;

import java.util.List;
import java.util.Set;
import java.util.UUID;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.cache.CacheManager;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What visitors see, with any provider of sessions and caches. To recognize a cache hit,
 * tests change the database without an eviction.
 */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class LibraryTests {

	private static final String LOGIN_PAGE = "Please sign in";

	private final String name = UUID.randomUUID().toString();

	@LocalServerPort
	private int port;

	@Autowired
	private BookRepository books;

	@Autowired
	private PatronRepository patrons;

	@Autowired
	private CacheManager caches;

	@Autowired
	private FindByIndexNameSessionRepository<?> sessions;

	private Visitor visitor;

	@BeforeEach
	void setUp() {
		this.books.deleteAll();
		this.books.saveAll(List.of(new Book(1, "Emma", "Austen"), new Book(2, "Ulysses", "Joyce")));
		this.patrons.save(new Patron(this.name, "{noop}secret", Set.of("ROLE_STAFF")));
		this.caches.getCacheNames().forEach((cache) -> this.caches.getCache(cache).invalidate());
		this.visitor = new Visitor(this.port);
	}

	@Test
	void dependenciesSelectTheProviders(@Value("${expected.providers}") List<String> expected) {
		assertThat(List.of(this.caches.getClass().getSimpleName(), this.sessions.getClass().getSimpleName()))
			.isEqualTo(expected);
	}

	@Test
	void loginReturnsToTheRequestedPageAndKeepsTheEntity() throws Exception {
		assertThat(this.visitor.get("/books/1")).contains(LOGIN_PAGE);
		assertThat(this.visitor.logIn(this.name)).isEqualTo("Emma by Austen");
		this.patrons.deleteById(this.name);
		assertThat(this.visitor.get("/")).isEqualTo(this.name + " [ROLE_STAFF]");
	}

	@Test
	void failedLoginIsReported() throws Exception {
		assertThat(this.visitor.logIn("nobody")).contains("Invalid credentials");
		assertThat(this.visitor.get("/")).contains(LOGIN_PAGE);
	}

	@Test
	void rolesOfTheSessionAreEnforced() throws Exception {
		this.patrons.save(new Patron(this.name, "{noop}secret", Set.of("ROLE_READER")));
		this.visitor.logIn(this.name);
		this.visitor.post("/staff/remove", "id=1", 403);
		assertThat(this.visitor.get("/books/1")).isEqualTo("Emma by Austen");
	}

	@Test
	void basketOutlastsTheLoginButNotTheLogout() throws Exception {
		assertThat(this.visitor.post("/basket", "id=1")).isEqualTo("[Emma by Austen], new: Emma by Austen");
		this.visitor.logIn(this.name);
		this.visitor.post("/basket", "id=2");
		assertThat(this.visitor.get("/basket")).isEqualTo("[Emma by Austen, Ulysses by Joyce], new: none");
		this.visitor.post("/logout", "");
		assertThat(this.visitor.get("/basket")).isEqualTo("[], new: none");
		assertThat(this.sessions.findByPrincipalName(this.name)).isEmpty();
	}

	@Test
	void allSessionsOfAUserCanBeEnded() throws Exception {
		Visitor other = new Visitor(this.port);
		other.logIn(this.name);
		this.visitor.logIn(this.name);
		Set<String> ids = this.sessions.findByPrincipalName(this.name).keySet();
		assertThat(ids).hasSize(2);
		ids.forEach(this.sessions::deleteById);
		assertThat(other.get("/")).contains(LOGIN_PAGE);
		assertThat(this.visitor.get("/")).contains(LOGIN_PAGE);
	}

	@Test
	void pagesAreCachedByNumberSizeAndOrder() throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/books?size=1&sort=title");
		this.books.save(new Book(3, "Dracula", "Stoker"));
		assertThat(this.visitor.get("/books?size=1&sort=title")).isEqualTo("[Emma by Austen] of 2");
		assertThat(this.visitor.get("/books?size=1&sort=title&page=1")).isEqualTo("[Emma by Austen] of 3");
		assertThat(this.visitor.get("/books?size=2&sort=title")).isEqualTo("[Dracula by Stoker, Emma by Austen] of 3");
		assertThat(this.visitor.get("/books?size=1&sort=title,desc")).isEqualTo("[Ulysses by Joyce] of 3");
	}

	@Test
	void listsAreCachedByOrder() throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/index?sort=title");
		this.books.deleteById(1L);
		assertThat(this.visitor.get("/index?sort=title")).isEqualTo("[Emma by Austen, Ulysses by Joyce]");
		assertThat(this.visitor.get("/index?sort=id")).isEqualTo("[Ulysses by Joyce]");
	}

	@Test
	void absenceIsCached() throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/books/3");
		this.books.save(new Book(3, "Dracula", "Stoker"));
		assertThat(this.visitor.get("/books/3")).isEqualTo("unknown");
	}

	@Test
	void changeReplacesTheCachedBook() throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/books/1");
		this.visitor.post("/staff/rename", "id=1&title=Persuasion");
		assertThat(this.visitor.get("/books/1")).isEqualTo("Persuasion by Austen");
		this.books.deleteById(1L);
		assertThat(this.visitor.get("/books/1")).isEqualTo("Persuasion by Austen");
	}

	@Test
	void commitEvictsTheBookAndAllPages() throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/books/1");
		this.visitor.get("/books");
		this.visitor.post("/staff/remove", "id=1");
		assertThat(this.visitor.get("/books/1")).isEqualTo("unknown");
		assertThat(this.visitor.get("/books")).isEqualTo("[Ulysses by Joyce] of 1");
	}

	@Test
	void rollbackKeepsThePages(@Autowired BookService service, @Autowired TransactionTemplate transactions)
			throws Exception {
		this.visitor.logIn(this.name);
		this.visitor.get("/books?sort=id");
		this.books.deleteById(2L);
		transactions.executeWithoutResult((transaction) -> {
			service.remove(1);
			transaction.setRollbackOnly();
		});
		assertThat(this.visitor.get("/books/1")).isEqualTo("Emma by Austen");
		assertThat(this.visitor.get("/books?sort=id")).isEqualTo("[Emma by Austen, Ulysses by Joyce] of 2");
	}

}
