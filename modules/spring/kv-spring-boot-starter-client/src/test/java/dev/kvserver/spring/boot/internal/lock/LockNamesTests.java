package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.time.LocalDate;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.web.UnavailableFilter;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import dev.kvserver.spring.boot.lock.KvLocked;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** What the expression of {@code @KvLocked} can yield. */
@Timeout(120)
class LockNamesTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=30s", "region=north")
		.withBean("orders", Orders.class);

	@Test
	void partsHaveAStableText() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			assertThat(orders.invoice(7L)).containsExactly("invoices/7");
			assertThat(orders.invoice(Thread.State.NEW)).containsExactly("invoices/NEW");
			assertThat(orders.invoice(LocalDate.of(2020, 1, 2))).containsExactly("invoices/2020-01-02");
			assertThat(orders.invoice(new Line("tea"))).containsExactly("invoices/Line[item=tea]");
			assertThat(orders.invoice(new OrderId(7))).containsExactly("invoices/order-7");
			assertThat(orders.named(new OrderId(7))).containsExactly("order-7");
			assertThat(orders.invoice(new Line(new OrderId(7)))).containsExactly("invoices/Line[item=order-7]");
			assertThat(orders.invoice(new Account(new Customer("ada")))).containsExactly("invoices/account");
			assertThat(orders.invoice(Duration.ofMinutes(5))).containsExactly("invoices/PT5M");
			assertThat(orders.computed(3)).containsExactly("a+b/7/-2");
			assertThat(orders.regional(null)).containsExactly("north/none");
		});
	}

	@Test
	void otherPartsFailBeforeTheMethodRuns() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			assertRejected(() -> orders.invoice(null), "a part that is null");
			assertRejected(() -> orders.invoice(new Customer("ada")), "Use its id");
			assertRejected(() -> orders.invoice(new Line(new Customer("ada"))), "Use its id");
			assertRejected(() -> orders.invoice(Optional.of(new Customer("ada"))), "Use its id");
			assertRejected(() -> orders.invoice(Optional.empty()), "a part that is null");
			assertRejected(() -> orders.invoice(Map.of("a", "b")), "projection");
			assertRejected(() -> orders.invoice(List.of("a")), "projection");
			assertRejected(() -> orders.named(new Customer("ada")), "Use its id");
			assertRejected(() -> orders.named(List.of("a", "")), "null or empty");
			assertRejected(() -> orders.place(List.of(new Line(null))), "a part that is null");
		});
	}

	@Test
	void onlyTheOperandsThatAreUsedAreChecked() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			assertThat(orders.either(null, "b")).containsExactly("second/b");
			assertThat(orders.either("a", null)).containsExactly("first/a");
			assertRejected(() -> orders.either(null, null), "a part that is null");
			assertThat(orders.fallback("a", null)).containsExactly("a");
			assertRejected(() -> orders.fallback("", null), "a part that is null");
			assertThat(orders.pair("A", "b")).containsExactly("from/a", "to/b");
			assertRejected(() -> orders.pair(null, "b"), "a part that is null");
			assertRejected(() -> orders.pair("a", null), "a part that is null");
			assertThat(orders.present(new Line[] { new Line(null), new Line("a") })).containsExactly("stock/a");
			assertThat(orders.entries(Map.of("a", 1))).containsExactly("a/1");
			assertRejected(() -> orders.entries(Map.of("a", new Customer("ada"))), "Use its id");
		});
	}

	@Test
	void argumentThatCanBeReadOnceGivesAllItsNames() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			Iterator<Line> lines = List.of(new Line("tea"), new Line("coffee")).iterator();
			assertThat(orders.place(() -> lines)).containsExactly("stock/coffee", "stock/tea");
			assertThat(orders.streamed(Stream.of("a", "b"))).containsExactly("stock/a", "stock/b");
			assertThat(orders.next(List.of("a", "b").iterator())).containsExactly("stock/a");
		});
	}

	@Test
	void elementsAreNeverTakenForOneName() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			assertRejected(() -> orders.named(new Basket()), "projection");
			assertThat(orders.place(new Basket())).containsExactly("stock/tea");
			assertRejected(() -> orders.named(Stream.of("a")), "Pass a collection");
			assertRejected(() -> orders.invoice(List.of("a").iterator()), "Pass a collection");
		});
	}

	private static void assertRejected(ThrowingCallable call, String reason) {
		assertThatIllegalArgumentException().isThrownBy(call).withMessageContainingAll("Orders.", reason);
	}

	@Test
	void collectionLocksEachNameOnce() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			assertThat(
					orders.place(List.of(new Line("tea"), new Line("tea/green"), new Line("coffee"), new Line("tea"))))
				.containsExactly("stock/coffee", "stock/tea", "stock/tea/green");
			assertThat(orders.named(new long[] { 2, 1 })).containsExactly("1", "2");
			assertThat(orders.place(List.of())).isEmpty();
			assertThat(context.getBean(KvLocks.class).held()).isEmpty();
			assertRejected(() -> orders.named(IntStream.rangeClosed(0, 1_000).toArray()), "more than 1000 names");
		});
	}

	@Test
	void onlyTheNumberOfNamesLimitsAProjection() {
		this.runner.run((context) -> {
			List<Line> lines = IntStream.range(0, 5_000).mapToObj((i) -> new Line(i % 2)).toList();
			assertThat(context.getBean(Orders.class).place(lines)).containsExactly("stock/0", "stock/1");
		});
	}

	@Test
	void namesAreTakenInSortedOrder() {
		this.runner.run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			locks.acquire("b");
			locks.acquire("c");
			assertThatExceptionOfType(KvLockTimeoutException.class)
				.isThrownBy(() -> context.getBean(Orders.class).named(List.of("c", "b")))
				.withMessageContaining("'b'");
		});
	}

	@Test
	void timeoutReleasesTheOtherLocksAndGivesStatus503() {
		this.runner.run((context) -> {
			Orders orders = context.getBean(Orders.class);
			KvLocks locks = context.getBean(KvLocks.class);
			KvOwnership taken = locks.acquire("b");
			assertThatExceptionOfType(KvLockTimeoutException.class)
				.isThrownBy(() -> orders.named(Set.of("a", "b", "c")))
				.withMessageContaining("'b'");
			assertThat(locks.held()).containsExactly(taken);
			MockHttpServletResponse response = new MockHttpServletResponse();
			new UnavailableFilter().doFilter(new MockHttpServletRequest(), response, (in, out) -> orders.named("b"));
			assertThat(response.getStatus()).isEqualTo(503);
		});
	}

	public record Line(@Nullable Object item) {
	}

	/** Like a page of Spring Data, it has a text that does not tell its elements. */
	public static final class Basket implements Iterable<Line> {

		@Override
		public Iterator<Line> iterator() {
			return List.of(new Line("tea")).iterator();
		}

		@Override
		public String toString() {
			return "1 line";
		}

	}

	public record Account(Customer customer) {

		@Override
		public String toString() {
			return "account";
		}

	}

	public static final class OrderId {

		private final int number;

		OrderId(int number) {
			this.number = number;
		}

		@Override
		public String toString() {
			return "order-" + this.number;
		}

	}

	/** Spring's conversion service takes its constructor as a sign of a value type. */
	public static class Customer {

		public Customer(String name) {
		}

	}

	/** Each method returns the names of the held locks, sorted. */
	public static class Orders {

		private final KvLocks locks;

		Orders(KvLocks locks) {
			this.locks = locks;
		}

		private List<String> held() {
			return this.locks.held().stream().map(KvOwnership::name).sorted().toList();
		}

		@KvLocked("'invoices/' + #customer")
		List<String> invoice(@Nullable Object customer) {
			return held();
		}

		@KvLocked(value = "#names", maxWait = "0")
		List<String> named(Object names) {
			return held();
		}

		@KvLocked("#lines.!['stock/' + item]")
		List<String> place(Iterable<Line> lines) {
			return held();
		}

		@KvLocked("#items.toList().!['stock/' + #this]")
		List<String> streamed(Stream<String> items) {
			return held();
		}

		@KvLocked("'stock/' + #items.next()")
		List<String> next(Iterator<String> items) {
			return held();
		}

		@KvLocked("'${region}/' + @orders.orNone(#name)")
		List<String> regional(@Nullable String name) {
			return held();
		}

		@KvLocked("'a+b/'+(1 + #number * 2) + '/' + (-#number + +1)")
		List<String> computed(int number) {
			return held();
		}

		@KvLocked("#a != null ? 'first/' + #a : 'second/' + #b")
		List<String> either(@Nullable String a, @Nullable String b) {
			return held();
		}

		@KvLocked("#a ?: 'second/' + #b")
		List<String> fallback(@Nullable String a, @Nullable String b) {
			return held();
		}

		@KvLocked("{('from/' + #a).toLowerCase(), 'to'.concat('/' + #b)}")
		List<String> pair(@Nullable String a, @Nullable String b) {
			return held();
		}

		@KvLocked("#lines.?[item != null].!['stock/' + item]")
		List<String> present(Line[] lines) {
			return held();
		}

		@KvLocked("#entries.![key + '/' + value]")
		List<String> entries(Map<String, Object> entries) {
			return held();
		}

		public String orNone(@Nullable String name) {
			return (name != null) ? name : "none";
		}

	}

}
