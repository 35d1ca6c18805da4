package com.example.orders;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import javax.sql.DataSource;

import com.example.orders.Mappings.Cached;
import com.example.orders.Mappings.Coupon;
import com.example.orders.Mappings.Invoice;
import com.example.orders.Mappings.Seat;
import com.example.orders.Shop.Instance;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.lock.KvLocked;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import jakarta.persistence.EntityManager;
import org.assertj.core.api.AbstractThrowableAssert;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.ScrollPosition;
import org.springframework.data.domain.Window;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** When a lock is refused, what the message says, and whether its remedies work. */
@SpringBootTest(classes = { Shop.Application.class, LockRuleTests.Checkout.class, LockRuleTests.Receipts.class },
		webEnvironment = SpringBootTest.WebEnvironment.NONE,
		properties = { "url=jdbc:h2:mem:lock-rule", "schema=create-only" })
@AutoConfigureTestKv
@DirtiesContext
@Timeout(120)
class LockRuleTests {

	private final String tea = UUID.randomUUID().toString();

	@Autowired
	private Checkout checkout;

	private Instance app;

	@BeforeEach
	void addItem(@Autowired AnnotationConfigApplicationContext context) {
		this.app = new Instance(context);
		Stock stock = new Stock();
		stock.item = this.tea;
		persist(stock);
	}

	private <T> T persist(T entity) {
		this.app.transaction(() -> this.app.entities().persist(entity));
		return entity;
	}

	private static void nothing() {
	}

	private void reserve() {
		this.app.locked().required(this.tea, () -> this.app.reserveWithJpa(this.tea));
	}

	private int reserved() {
		return this.app.stocks().reserved(this.tea);
	}

	private boolean isLocked() {
		return !this.app.locks().queue("stock/" + this.tea).isEmpty();
	}

	private AbstractThrowableAssert<?, ?> assertRefused(Runnable call) {
		return assertThatThrownBy(call::run).matches(Control::isRefusal)
			.hasMessageStartingWith("The lock 'stock/" + this.tea + "'")
			.hasMessageEndingWith("@KvLocked(allowEarlierReads = true) or KvLocks.allowingEarlierReads()");
	}

	private TransactionTemplate otherManager(DataSource source) {
		JdbcTransactionManager manager = new JdbcTransactionManager(source);
		this.app.context().getBeanFactory().initializeBean(manager, "otherTransactionManager");
		return new TransactionTemplate(manager);
	}

	@Test
	void transactionIsNamedAndLockingItsMethodWorks() {
		assertRefused(() -> this.checkout.run(this::reserve)).hasMessageContainingAll("LockRuleTests$Checkout.run",
				"the method that begins the work", "a collection of names");
		this.app.locked().all(List.of("coffee", this.tea), () -> this.checkout.run(this::reserve));
		assertThat(reserved()).isEqualTo(1);
	}

	@Test
	void secondLockWithinATransactionIsRefusedBeforeAnyIsTaken() {
		this.app.locked().required("coffee", () -> {
			assertRefused(() -> this.app.locked().allPlain(List.of("coffee", this.tea), LockRuleTests::nothing));
			assertThat(this.app.locks().held()).hasSize(1);
		});
	}

	@Test
	void callerWhoseTransactionAFrameworkBeginsDeclaresItForItself() {
		assertRefused(() -> this.app.transaction(this::reserve))
			.hasMessageContainingAll("Spring Batch", "locks.allowingEarlierReads().acquire(name)")
			.hasMessageNotContainingAny("@Async", "KvRequestLock");
		this.app.transaction(() -> {
			Execution.holding(() -> this.app.locks().allowingEarlierReads().acquire("stock/" + this.tea),
					this::reserve);
			assertThat(isLocked()).isTrue();
		});
		assertThat(reserved()).isEqualTo(1);
		assertRefused(() -> this.checkout.run(this::reserve));
	}

	@Test
	void refusalWithinARequestNamesTheRequestLock() {
		Runnable bindAndReserve = () -> {
			Stock stock = this.app.stocks().findByItem(this.tea);
			this.app.locked().reserve(this.tea, stock);
		};
		RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
		try {
			assertRefused(() -> this.app.request(bindAndReserve)).hasMessageContaining("KvRequestLock");
			this.app.lockedRequest(this.tea, bindAndReserve);
		}
		finally {
			RequestContextHolder.resetRequestAttributes();
		}
		assertThat(reserved()).isEqualTo(1);
	}

	@Test
	void eachPaymentGetsAnInvoiceFromItsListener() {
		for (int i = 0; i < 10; i++) {
			this.app.request(() -> this.app.transaction(() -> {
				this.app.stocks().findByItem(this.tea);
				this.app.context().publishEvent(new Paid(this::reserveSeparately));
			}));
		}
		assertThat(reserved()).isEqualTo(10);
	}

	private void reserveSeparately() {
		this.app.locked().requiresNew(this.tea, () -> this.app.reserveWithJpa(this.tea));
	}

	@Test
	void refusalOfAListenerIsCountedAndDoesNotReachTheCaller(@Autowired KvLockedBeanPostProcessor locks) {
		long before = locks.context().refusals();
		this.app.transaction(() -> this.app.context().publishEvent(new Paid(this::reserve)));
		assertThat(locks.context().refusals()).isEqualTo(before + 1);
		assertThat(reserved()).isZero();
	}

	@Test
	void listenerIsRefusedUnlessItsMethodBeginsTheOnlyTransaction() {
		Consumer<Runnable> listen = (listener) -> this.app.afterTransaction(this.app.transactions(),
				LockRuleTests::nothing, listener);
		assertRefused(() -> listen.accept(this::reserve)).hasMessageContainingAll("REQUIRES_NEW", "@Async");
		assertRefused(() -> listen.accept(() -> this.app.locks().tryAcquire("stock/" + this.tea)));
		assertRefused(
				() -> listen.accept(() -> this.app.transaction(Propagation.REQUIRES_NEW, this::reserveSeparately)))
			.hasMessageNotContaining("@Async");
		Stock stock = this.app.stocks().findByItem(this.tea);
		assertRefused(() -> listen.accept(() -> this.checkout.separately(this.tea, stock)))
			.hasMessageContaining("Pass its id")
			.hasMessageNotContaining("@Async");
		TransactionTemplate inner = this.app.transactions();
		inner.setPropagationBehavior(Propagation.REQUIRES_NEW.value());
		assertRefused(() -> this.checkout
			.run(() -> this.app.afterTransaction(inner, LockRuleTests::nothing, this::reserveSeparately)))
			.hasMessageContainingAll("Checkout.run", "@Async")
			.hasMessageNotContaining("REQUIRES_NEW");
		assertThat(reserved()).isZero();
	}

	@Test
	void transactionEndsWithItsCommitOrRollback() {
		this.app.transaction(
				() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void beforeCommit(boolean readOnly) {
						assertRefused(LockRuleTests.this::reserveSeparately).hasMessageNotContaining("@Async");
					}

					@Override
					public void afterCommit() {
						reserveSeparately();
						assertThat(isLocked()).isFalse();
					}

				}));
		assertThatIllegalStateException().isThrownBy(() -> this.app.transaction(() -> {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCompletion(int status) {
					reserveSeparately();
				}

			});
			throw new IllegalStateException();
		}));
		assertThat(reserved()).isEqualTo(2);
	}

	@Test
	void asynchronousListenerGetsItsLock() throws Exception {
		Ordered event = new Ordered(new CompletableFuture<>());
		this.app.transaction(() -> this.app.context().publishEvent(event));
		assertThat(event.locked().get(1, TimeUnit.MINUTES)).isTrue();
	}

	@Test
	void entityOfTheViewIsNamedAndEachRemedyWorks() {
		Runnable findAndReserve = () -> {
			assertThat(this.app.stocks().findById(this.tea)).isPresent();
			reserve();
		};
		assertRefused(() -> this.app.request(findAndReserve)).hasMessageContainingAll(Stock.class.getName(),
				"projection", "existsById", "the method that begins the work", "open-in-view=false");
		this.app.request(() -> {
			assertThat(this.app.stocks().existsById(this.tea)).isTrue();
			assertThat(reserved()).isZero();
			reserve();
		});
		this.app.request(() -> this.app.locked().plain(this.tea, findAndReserve));
		findAndReserve.run();
		assertThat(reserved()).isEqualTo(3);
	}

	@Test
	void entityWithAnIdIsRefusedAsAnArgument() {
		Stock stock = this.app.stocks().findByItem(this.tea);
		Object proxy = this.app.stocks().getReferenceById(this.tea);
		for (Object argument : List.of(stock, proxy, new Stock[] { null, stock }, Set.of(stock), Map.of(stock, 1),
				Map.of(1, List.of(Optional.of(stock))), this.app.stocks().findAll(PageRequest.ofSize(1)),
				Window.from(List.of(stock), ScrollPosition::offset))) {
			assertRefused(() -> this.app.locked().passing(this.tea, argument, LockRuleTests::nothing))
				.hasMessageContainingAll(Stock.class.getName(), "Pass its id");
		}
		assertThat(Hibernate.isInitialized(proxy)).isFalse();
		assertRefused(() -> this.app.locked().passing(this.tea, persist(new Seat()), LockRuleTests::nothing));
		this.app.locked().plain(this.tea, () -> this.app.locked().passing(this.tea, stock, LockRuleTests::nothing));
	}

	@Test
	void otherArgumentsAreAcceptedAndNotLoaded() {
		List<Object> cycle = new ArrayList<>();
		cycle.add(cycle);
		Set<Integer> lazy = this.app.stocks().findByItem(this.tea).tickets;
		Iterator<String> items = List.of(this.tea).iterator();
		Iterable<String> once = () -> items;
		List<Object> arguments = List.of(new Invoice(), new Seat(), cycle, lazy, new byte[1], Optional.empty(), once);
		List<Object> passed = new ArrayList<>();
		arguments.forEach((argument) -> this.app.locked().passing(this.tea, argument, () -> passed.add(argument)));
		assertThat(passed.size()).isEqualTo(arguments.size());
		assertThat(Hibernate.isInitialized(lazy)).isFalse();
		assertThat(items).hasNext();
	}

	@Test
	void collectionMayChangeWhileItIsChecked() {
		List<Object> shared = new ArrayList<>();
		// Reading this element changes the list, as the lock's holder could.
		shared.add(new AbstractList<>() {

			@Override
			public Object get(int index) {
				return shared.add("added");
			}

			@Override
			public int size() {
				return 1;
			}

		});
		shared.add("last");
		this.app.locked().passing(this.tea, shared, this::reserve);
		assertThat(reserved()).isEqualTo(1);
	}

	@Test
	void entityIsNoPartOfANameEvenIfItHasAText() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.checkout.named(new Seat()))
			.withMessageContainingAll(Seat.class.getName(), "Use its id");
	}

	@Test
	void entityManagerOfAnotherProviderIsRefused() {
		EntityManager other = (EntityManager) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { EntityManager.class }, (proxy, method, arguments) -> true);
		TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
		try {
			assertRefused(this::reserve).hasMessageContaining("open-in-view=false");
			this.app.locked().declared(this.tea, "", LockRuleTests::nothing);
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this);
		}
		reserve();
	}

	@Test
	void declaredLockLeavesASoftDeletedEntityAndAFilteredCollectionAsTheyAre() {
		Coupon deleted = new Coupon();
		deleted.deleted = 1;
		Invoice full = new Invoice();
		full.add();
		full.add();
		persist(deleted);
		persist(full);
		EntityManager entities = this.app.entities();
		this.app.transaction(() -> {
			Coupon coupon = (Coupon) entities
				.createNativeQuery("SELECT * FROM Coupon WHERE id = " + deleted.id, Coupon.class)
				.getSingleResult();
			Invoice invoice = entities
				.createQuery("from Invoice i join fetch i.lines l where l.amount = 1 and i.id = " + full.id,
						Invoice.class)
				.getSingleResult();
			this.app.locked().declared(this.tea, coupon, () -> coupon.deleted = 0);
			assertThat(invoice.lines).hasSize(1);
		});
		assertThat(entities.find(Coupon.class, deleted.id)).isNotNull();
	}

	@Test
	void declaredLockLetsTheMethodSelectItsTenant() {
		AtomicReference<String> tenant = new AtomicReference<>("default");
		List<String> connected = new ArrayList<>();
		AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				connected.add(tenant.get());
				return tenant.get();
			}

		};
		routing.setTargetDataSources(Map.of());
		routing.setDefaultTargetDataSource(this.app.bean(DataSource.class));
		routing.afterPropertiesSet();
		LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(routing);
		lazy.setDefaultAutoCommit(true);
		lazy.setDefaultTransactionIsolationName("TRANSACTION_READ_COMMITTED");
		otherManager(lazy).executeWithoutResult((status) -> this.checkout.declared(this.tea, () -> {
			tenant.set("north");
			JdbcClient.create(lazy).sql("SELECT 1").query(int.class).single();
		}));
		assertThat(connected).containsExactly("north");
	}

	@Test
	void declaredLockLastsUntilTheTransactionOfAnotherManagerEnds() {
		TransactionTemplate other = otherManager(new DelegatingDataSource(this.app.bean(DataSource.class)));
		for (Runnable call : List.<Runnable>of(() -> this.app.locked().declared(this.tea, "", LockRuleTests::nothing),
				() -> this.app.locked().declaredNew(this.tea, LockRuleTests::nothing),
				() -> this.app.locked().declaredNotSupported(this.tea, LockRuleTests::nothing))) {
			other.executeWithoutResult((status) -> {
				call.run();
				assertThat(isLocked()).isTrue();
			});
			assertThat(isLocked()).isFalse();
		}
	}

	@Test
	void declaredLockIsRefusedWithinTransactionsOfTwoManagers() {
		TransactionTemplate other = otherManager(new DelegatingDataSource(this.app.bean(DataSource.class)));
		Runnable both = () -> this.app.transaction(() -> other.executeWithoutResult(
				(status) -> this.app.locked().declared(this.tea, "", () -> this.app.reserveWithJpa(this.tea))));
		assertThatThrownBy(both::run).isInstanceOf(IllegalTransactionStateException.class)
			.hasMessageContainingAll("several transaction managers", "the method that begins the work");
		this.app.locked().plain(this.tea, both);
		assertThat(reserved()).isEqualTo(1);
	}

	@Test
	void secondLevelCacheIsBypassedWithinALockOnly() {
		long id = persist(new Cached()).id;
		Consumer<Integer> assertHits = (hits) -> this.app
			.transaction(() -> assertThat(this.app.entities().find(Cached.class, id).hits).isEqualTo(hits));
		this.app.jdbc().sql("UPDATE Cached SET hits = 1").update();
		assertHits.accept(0);
		this.app.locked().plain("a", () -> assertHits.accept(1));
		Execution.holding(() -> this.app.locks().acquire("a"), () -> assertHits.accept(1));
		this.app.request(() -> this.app.locked()
			.plain("a", () -> assertThat(this.app.entities().find(Cached.class, id).hits).isEqualTo(1)));
	}

	@Nested
	@Transactional
	class InTheTransactionOfATest {

		@Test
		void itsTransactionAndEntitiesDoNotCountOrProlongALock(@Autowired TestKv kv) {
			Instance app = LockRuleTests.this.app;
			assertThat(app.stocks().findById(LockRuleTests.this.tea)).isPresent();
			reserve();
			assertThat(isLocked()).isFalse();
			kv.advance(Duration.ofMinutes(11));
			reserve();
			Execution.holding(() -> app.locks().acquire("stock/" + LockRuleTests.this.tea), LockRuleTests::nothing);
			await("the release of the lock").until(() -> !isLocked());
			LockRuleTests.this.checkout.supports(LockRuleTests.this::reserve);
			TestTransaction.end();
			TestTransaction.start();
			app.locked().required("a", LockRuleTests::nothing);
			assertThat(app.locks().held()).isEmpty();
		}

		@Test
		void whatProductionRefusesIsRefused() {
			Instance app = LockRuleTests.this.app;
			String tea = LockRuleTests.this.tea;
			Runnable reserve = LockRuleTests.this::reserve;
			assertRefused(() -> LockRuleTests.this.checkout.run(reserve)).hasMessageContaining("Checkout.run");
			assertRefused(() -> app.transaction(Propagation.REQUIRES_NEW, reserve));
			assertRefused(() -> app.locked().required("coffee", reserve));
			assertRefused(() -> app.locked().passing(tea, app.stocks().findByItem(tea), LockRuleTests::nothing));
			CompletableFuture.runAsync(() -> assertRefused(() -> app.transaction(reserve)), Thread.ofVirtual()::start)
				.join();
		}

		@Test
		void lockedMethodEntersItsLockAgain() {
			Instance app = LockRuleTests.this.app;
			String tea = LockRuleTests.this.tea;
			app.locked()
				.required(tea, () -> Execution.holding(() -> app.locks().acquire("stock/" + tea),
						LockRuleTests.this::reserve));
			assertThat(reserved()).isEqualTo(1);
			assertThat(isLocked()).isFalse();
		}

	}

	record Ordered(CompletableFuture<Boolean> locked) {
	}

	record Paid(Runnable invoice) {
	}

	@EnableAsync(proxyTargetClass = true)
	static class Receipts {

		@Autowired
		private KvLocks locks;

		@TransactionalEventListener
		void issue(Paid event) {
			event.invoice().run();
		}

		@Async
		@KvLocked("'receipts'")
		@TransactionalEventListener
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void send(Ordered event) {
			event.locked().complete(!this.locks.queue("receipts").isEmpty());
		}

	}

	static class Checkout {

		@Transactional
		void run(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.SUPPORTS)
		void supports(Runnable work) {
			work.run();
		}

		@KvLocked(value = "'stock/' + #item", allowEarlierReads = true)
		void declared(String item, Runnable work) {
			work.run();
		}

		@KvLocked("'stock/' + #item")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void separately(String item, Stock stock) {
		}

		@KvLocked("'seats/' + #seat")
		void named(Seat seat) {
		}

	}

}
