package com.example.orders;

import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.example.orders.Mappings.Address;
import com.example.orders.Mappings.Cached;
import com.example.orders.Mappings.Company;
import com.example.orders.Mappings.Customer;
import com.example.orders.Mappings.Document;
import com.example.orders.Mappings.Invoice;
import com.example.orders.Mappings.Line;
import com.example.orders.Mappings.Phone;
import com.example.orders.Mappings.Price;
import com.example.orders.Mappings.PriceId;
import com.example.orders.Mappings.Profile;
import com.example.orders.Mappings.Rate;
import com.example.orders.Mappings.Slot;
import com.example.orders.Mappings.SlotId;
import com.example.orders.Shop.Instance;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** How a lock reloads the entities of a second persistence unit, with many mappings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class MappingsTests {

	private final List<String> statements = new CopyOnWriteArrayList<>();

	private Shop shop;

	private EntityManagerFactory unit;

	private EntityManager entities;

	private TransactionTemplate transactions;

	private long customerId;

	private long invoiceId;

	Shop open() {
		return Shop.onH2();
	}

	@BeforeAll
	void start() {
		this.shop = open();
		StatementInspector inspector = (sql) -> {
			this.statements.add(sql);
			return sql;
		};
		LocalContainerEntityManagerFactoryBean factory = Shop.Application.unit(this.shop.first.bean(DataSource.class),
				Map.of("hibernate.hbm2ddl.auto", "create-only", "hibernate.cache.region.factory_class",
						new LocalRegions(), "hibernate.session_factory.statement_inspector", inspector),
				Mappings.TYPES);
		factory.afterPropertiesSet();
		this.unit = factory.getObject();
		this.entities = SharedEntityManagerCreator.createSharedEntityManager(this.unit);
		JpaTransactionManager manager = new JpaTransactionManager(this.unit);
		this.shop.first.context().getBeanFactory().initializeBean(manager, "secondTransactionManager");
		this.transactions = new TransactionTemplate(manager);
	}

	@AfterAll
	void stop() {
		this.unit.close();
		this.shop.close();
	}

	@BeforeEach
	void addInvoice() {
		transaction(() -> {
			Invoice invoice = new Invoice();
			invoice.customer = persist(new Company());
			invoice.addLine(1);
			invoice.addLine(2);
			this.invoiceId = persist(invoice).id;
			this.customerId = invoice.customer.id;
		});
	}

	private <T> T persist(T entity) {
		this.entities.persist(entity);
		return entity;
	}

	private Company customer() {
		return this.entities.find(Company.class, this.customerId);
	}

	private Invoice invoice() {
		return this.entities.find(Invoice.class, this.invoiceId);
	}

	private void transaction(Runnable work) {
		this.transactions.executeWithoutResult((status) -> work.run());
	}

	private void elsewhere(Runnable work) {
		CompletableFuture.runAsync(() -> transaction(work)).join();
	}

	private void sql(String update) {
		CompletableFuture.runAsync(() -> this.shop.second.jdbc().sql(update).update()).join();
	}

	/** Takes a new lock, since a transaction would enter the previous one again. */
	private void lock() {
		this.shop.first.locked().plain(UUID.randomUUID().toString(), () -> {
		});
	}

	/** Runs work in a transaction, which must not write anything. */
	private void reading(Runnable work) {
		transaction(() -> {
			work.run();
			this.statements.clear();
			this.entities.flush();
			// Hibernate considers a converted value without equals to be always changed.
			assertThat(this.statements).allMatch((sql) -> sql.startsWith("update Customer "));
		});
	}

	@Test
	void columnsOfAllKindsAreReloadedAndTheNewVersionCanBeSaved() {
		transaction(() -> {
			Company company = customer();
			elsewhere(() -> {
				Company other = customer();
				other.name = "new";
				other.employees = 5;
				other.address.city = "new";
				other.settings.theme = "new";
				other.logo[0] = 2;
			});
			lock();
			assertThat(customer()).isSameAs(company);
			assertThat(List.of(company.name, company.address.city, company.settings.theme)).containsOnly("new");
			assertThat(company.logo).containsExactly(2);
			assertThat(company.greeting).isEqualTo("Hello, new");
			company.employees++;
			company.address.city = "newer";
		});
		assertThat(customer().employees).isEqualTo(6);
		assertThat(customer().address.city).isEqualTo("newer");
	}

	@Test
	void largeObjectsJsonAndArraysAreReloaded() {
		long id = this.transactions.execute((status) -> persist(new Document()).id);
		Instance.inView(this.unit, () -> {
			Document document = this.transactions.execute((status) -> document(id));
			elsewhere(() -> document(id).append("a"));
			lock();
			transaction(() -> document.append("b"));
		});
		transaction(() -> {
			Document document = document(id);
			elsewhere(() -> document(id).append("c"));
			lock();
			document.append("d");
		});
		transaction(() -> assertThat(document(id).contents()).containsOnly("-abcd"));
	}

	@Test
	void largeObjectsJsonAndArraysOnlyConflictIfTheyHaveChanged() {
		long id = this.transactions.execute((status) -> persist(new Document()).id);
		transaction(() -> {
			document(id).append("a");
			lock();
		});
		transaction(() -> assertThat(document(id).contents()).containsOnly("-a"));
		assertConflict(() -> document(id).writeBlob("mine"), () -> document(id).writeBlob("ours"));
		assertConflict(() -> document(id).writeClob("mine"), () -> document(id).writeClob("ours"));
	}

	@Test
	void unsavedChangeDoesNotOverwriteALargeObject() {
		long id = this.transactions.execute((status) -> persist(new Document()).id);
		Instance.inView(this.unit, () -> {
			Document document = this.transactions.execute((status) -> document(id));
			document.text = "mine";
			elsewhere(() -> document(id).writeBlob("ours"));
			lock();
			transaction(this.entities::flush);
		});
		transaction(() -> assertThat(document(id).contents()).startsWith("ours", "-", "mine"));
	}

	private Document document(long id) {
		return this.entities.find(Document.class, id);
	}

	@Test
	void valuesThatHaveNotChangedStayTheSameObjects() {
		transaction(() -> {
			Company company = customer();
			Address address = company.address;
			List<Phone> phones = company.phones;
			elsewhere(() -> customer().employees++);
			lock();
			address.city = "new";
			phones.add(new Phone("1"));
		});
		assertThat(customer().address.city).isEqualTo("new");
		assertThat(customer().phones).hasSize(1);
	}

	@Test
	void proxiesSeeTheNewStateAndAreNotLoadedByTheLock() {
		reading(() -> {
			Customer loaded = this.entities.getReference(Customer.class, this.customerId);
			Invoice unloaded = this.entities.getReference(Invoice.class, this.invoiceId);
			assertThat(loaded.name()).isEqualTo("old");
			elsewhere(() -> customer().name = "new");
			lock();
			assertThat(loaded.name()).isEqualTo("new");
			assertThat(Hibernate.isInitialized(unloaded)).isFalse();
		});
	}

	@Test
	void associationsReferToEntitiesOfTheSameSession() {
		reading(() -> {
			Invoice invoice = invoice();
			Company company = customer();
			elsewhere(() -> {
				invoice().customer = persist(new Company());
				customer().address.landlord = invoice().customer;
				Profile profile = new Profile();
				profile.customer = customer();
				persist(profile);
			});
			lock();
			assertThat(invoice.customer).isNotSameAs(company).isInstanceOf(Company.class);
			assertThat(company.address.landlord).isSameAs(invoice.customer);
			assertThat(company.profile.customer).isSameAs(company);
			assertThat(List.of(invoice.customer, company.profile)).allMatch(this.entities::contains);
		});
	}

	@Test
	void loadedCollectionsAreReloadedAndCanBeChanged() {
		transaction(() -> {
			Invoice invoice = invoice();
			Company company = customer();
			List.of(invoice.lines, invoice.readers, company.points, company.address.doors)
				.forEach(Hibernate::initialize);
			elsewhere(() -> {
				invoice().lines.removeIf((line) -> line.amount == 1);
				invoice().addLine(3);
				invoice().readers.add(customer());
				customer().points.put("tea", 1);
				customer().phones.addAll(List.of(new Phone("1"), new Phone("2")));
				customer().address.doors.add("front");
			});
			lock();
			assertThat(invoice.lines).extracting((line) -> line.amount).containsExactlyInAnyOrder(2, 3);
			assertThat(invoice.readers).containsExactly(company);
			assertThat(company.address.doors).containsExactly("front");
			elsewhere(() -> customer().phones.add(customer().phones.remove(0)));
			lock();
			assertThat(company.phones).containsExactly(new Phone("2"), new Phone("1"));
			invoice.lines.removeIf((line) -> line.amount == 2);
			company.points.merge("tea", 1, Integer::sum);
			company.address.doors.add("back");
		});
		transaction(() -> {
			assertThat(invoice().lines).extracting((line) -> line.amount).containsExactly(3);
			assertThat(customer().points).isEqualTo(Map.of("tea", 2));
			assertThat(customer().address.doors).containsOnly("front", "back");
		});
	}

	@Test
	void callerCanIterateOverACollectionThatChanges() {
		reading(() -> {
			List<Integer> seen = new ArrayList<>();
			for (Line line : invoice().lines) {
				elsewhere(() -> invoice().addLine(9));
				lock();
				seen.add(line.amount);
			}
			assertThat(seen).containsExactlyInAnyOrder(1, 2);
			assertThat(invoice().lines).hasSize(4);
		});
	}

	@Test
	void compositeIdsAreFound() {
		PriceId id = new PriceId("tea", "dk");
		transaction(() -> {
			Price price = new Price();
			price.id = id;
			persist(price);
			Slot slot = new Slot();
			slot.invoice = invoice();
			persist(slot);
		});
		reading(() -> {
			Price price = this.entities.find(Price.class, id);
			Slot slot = this.entities.find(Slot.class, new SlotId(this.invoiceId, 0));
			sql("UPDATE Price SET cents = 5");
			sql("UPDATE Slot SET taken = 5");
			lock();
			assertThat(List.of(price.cents, slot.taken)).containsOnly(5);
			assertThat(List.of(price, slot)).allMatch(this.entities::contains);
		});
	}

	@Test
	void readOnlyEntitiesAreReloadedAndStayReadOnly() {
		long id = this.transactions.execute((status) -> persist(new Rate()).id);
		reading(() -> {
			Session session = this.entities.unwrap(Session.class);
			session.setDefaultReadOnly(true);
			Invoice invoice = invoice();
			Hibernate.initialize(invoice.lines);
			Rate rate = this.entities.find(Rate.class, id);
			sql("UPDATE Rate SET points = 5");
			elsewhere(() -> invoice().total = invoice().addLine(5).amount);
			lock();
			assertThat(List.of(rate.points, invoice.total)).containsOnly(5);
			assertThat(invoice.lines).hasSize(3);
			assertThat(session.isReadOnly(invoice)).isTrue();
			invoice.total++;
		});
	}

	@Test
	void entityWithoutARowIsDetachedAlone() {
		transaction(() -> {
			Invoice invoice = invoice();
			Line line = invoice.lines.get(0);
			sql("DELETE FROM Line WHERE id = " + line.id);
			lock();
			assertThat(this.entities.find(Line.class, line.id)).isNull();
			invoice.total = invoice.lines.size();
		});
		assertThat(invoice().total).isEqualTo(1);
	}

	@Test
	void unsavedChangesSurviveTheReloadOfTheirNeighbors() {
		transaction(() -> {
			Invoice invoice = invoice();
			invoice.lines.get(0).amount = 7;
			customer().name = "new";
			customer().points.put("tea", 1);
			sql("UPDATE Invoice SET total = 5 WHERE id = " + this.invoiceId);
			lock();
			assertThat(invoice.total).isEqualTo(5);
		});
		transaction(() -> {
			assertThat(invoice().lines).anyMatch((line) -> line.amount == 7);
			assertThat(customer().name).isEqualTo("new");
			assertThat(customer().points).hasSize(1);
		});
	}

	@Test
	void newEntitiesAndRoundedColumnsAreNoConflict() {
		Instance.inView(this.unit, () -> {
			Company company = this.transactions.execute((status) -> persist(new Company()));
			company.name = "new";
			transaction(() -> {
				Invoice invoice = new Invoice();
				invoice.readers.add(persist(new Customer()));
				persist(invoice).addLine(1);
				lock();
				this.invoiceId = invoice.id;
				this.customerId = company.id;
			});
		});
		transaction(() -> {
			assertThat(customer().name).isEqualTo("new");
			assertThat(invoice().lines).hasSize(1);
			assertThat(invoice().readers).hasSize(1);
		});
	}

	@Test
	void changeThatLooksLikeRoundingIsReloaded() {
		reading(() -> {
			Company company = customer();
			sql("UPDATE Customer SET created = DATE_TRUNC('SECOND', created)");
			lock();
			assertThat(company.created).isEqualTo(Instant.ofEpochSecond(1_000));
		});
	}

	@Test
	void unsavedChangeOfAChangedRowIsAConflict() {
		assertConflict(() -> invoice().total++, () -> invoice().customer = null);
		assertConflict(() -> customer().address.city = "mine", () -> customer().employees++);
		assertConflict(() -> customer().points.put("tea", 1), () -> customer().points.put("tea", 2));
		assertConflict(() -> invoice().addLine(invoice().lines.size()), () -> invoice().addLine(3));
		assertConflict(() -> this.entities.remove(invoice()), () -> invoice().total++);
		assertConflict(() -> invoice().total++, () -> this.entities.remove(invoice()));
	}

	private void assertConflict(Runnable own, Runnable other) {
		Instance.inView(this.unit, () -> assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> transaction(() -> {
				own.run();
				elsewhere(other);
				lock();
			}))
			.withMessageContaining("before the lock"));
	}

	@Test
	void filteredCollectionIsNoConflict() {
		transaction(() -> {
			this.entities.unwrap(Session.class).enableFilter("large").setParameter("least", 2);
			assertThat(invoice().lines).hasSize(1);
			invoice().addLine(3);
			lock();
			assertThat(invoice().lines).hasSize(2);
		});
	}

	@Test
	void secondLevelCacheIsBypassedWithinALockOnly() {
		long id = this.transactions.execute((status) -> persist(new Cached()).id);
		Consumer<Integer> assertHits = (hits) -> transaction(
				() -> assertThat(this.entities.find(Cached.class, id).hits).isEqualTo(hits));
		sql("UPDATE Cached SET hits = 1");
		assertHits.accept(0);
		this.shop.first.locked().plain("a", () -> assertHits.accept(1));
		Execution.holding(() -> this.shop.first.locks().acquire("a"), () -> assertHits.accept(1));
		Instance.inView(this.unit, () -> {
			assertHits.accept(0);
			this.shop.first.locked().plain("a", () -> assertHits.accept(1));
		});
		Instance.inView(this.unit, () -> this.shop.first.locked().plain("a", () -> assertHits.accept(1)));
	}

	@Test
	void allPersistenceUnitsAreReloaded() {
		String item = this.shop.addItems(1).get(0);
		this.shop.first.request(() -> Instance.inView(this.unit, () -> {
			Stock stock = this.shop.first.stocks().findByItem(item);
			Invoice invoice = invoice();
			sql("UPDATE Stock SET reserved = 5");
			sql("UPDATE Invoice SET total = 5");
			lock();
			assertThat(List.of(stock.reserved, invoice.total)).containsOnly(5);
		}));
	}

	@Test
	void numberOfQueriesDoesNotGrowWithTheEntities() {
		transaction(() -> IntStream.range(0, 50).forEach((i) -> persist(new Invoice()).addLine(i)));
		reading(() -> {
			this.statements.clear();
			lock();
			assertThat(this.statements).isEmpty();
			this.entities.createQuery("from Invoice i join fetch i.lines where i.customer is null", Invoice.class)
				.getResultList();
			sql("UPDATE Line SET amount = amount + 1");
			this.statements.clear();
			lock();
			assertThat(this.statements).hasSize(3);
		});
	}

	@Test
	void entityManagerOfAnotherProviderIsRefused() {
		EntityManager other = (EntityManager) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { EntityManager.class }, (proxy, method, arguments) -> true);
		TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
		try {
			assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(this::lock)
				.withMessageContaining("open-in-view=false");
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this);
		}
	}

}
