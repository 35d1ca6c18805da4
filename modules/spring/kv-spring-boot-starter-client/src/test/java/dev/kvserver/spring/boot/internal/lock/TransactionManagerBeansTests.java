package dev.kvserver.spring.boot.internal.lock;

import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.lock.TransactionScopeTests.Manager;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

/** A lost lock prevents a commit, however the transaction manager became a bean. */
class TransactionManagerBeansTests {

	private static final String NAME = "transactionManager";

	private final Manager manager = new Manager();

	@AutoClose
	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	@AutoClose
	private final GenericApplicationContext parent = new GenericApplicationContext();

	static List<Named<Consumer<TransactionManagerBeansTests>>> registrations() {
		return List.of(named("a definition", (test) -> test.context.registerBean(NAME, Manager.class, test::manager)),
				named("a factory bean", (test) -> test.registerFactory(test.context)),
				named("an object", (test) -> test.registerObject(test.context, test.manager)),
				named("a proxy", (test) -> test.registerObject(test.context, test.proxy())),
				named("a parent's factory bean", (test) -> test.registerFactory(test.parent)),
				named("a parent's object", (test) -> test.registerObject(test.parent, test.manager)));
	}

	@ParameterizedTest
	@MethodSource("registrations")
	void lostLockPreventsTheCommit(Consumer<TransactionManagerBeansTests> registration) throws InterruptedException {
		registration.accept(this);
		start();
		assertLossPreventsTheCommit();
	}

	@Test
	void lazyManagerIsNotCreatedUntilItIsUsed() throws InterruptedException {
		this.context.registerBean(NAME, Manager.class, this::manager, (definition) -> definition.setLazyInit(true));
		start();
		assertThat(this.context.getBeanFactory().containsSingleton(NAME)).isFalse();
		assertLossPreventsTheCommit();
	}

	private Manager manager() {
		return this.manager;
	}

	private Object proxy() {
		ProxyFactory factory = new ProxyFactory(this.manager);
		factory.setProxyTargetClass(true);
		return factory.getProxy();
	}

	private void registerFactory(GenericApplicationContext target) {
		target.registerBean(NAME, Factory.class, () -> new Factory(this.manager));
	}

	private void registerObject(GenericApplicationContext target, Object object) {
		target.getBeanFactory().registerSingleton(NAME, object);
	}

	private void start() {
		this.parent.refresh();
		this.context.setParent(this.parent);
		this.context.register(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class);
		this.context.refresh();
	}

	private void assertLossPreventsTheCommit() throws InterruptedException {
		assertThat(this.context.getBean(NAME)).isInstanceOf(PlatformTransactionManager.class);
		assertThat(this.manager.getTransactionExecutionListeners()).hasSize(1);
		KvLocks locks = this.context.getBean(KvLocks.class);
		KvOwnership lost = locks.acquire("a");
		try (lost) {
			locks.releaseAll();
			assertThatExceptionOfType(KvLockLostException.class)
				.isThrownBy(() -> new TransactionTemplate(this.manager).execute((status) -> "done"));
		}
	}

	private record Factory(Manager manager) implements FactoryBean<PlatformTransactionManager> {

		@Override
		public PlatformTransactionManager getObject() {
			return this.manager;
		}

		@Override
		public Class<?> getObjectType() {
			return PlatformTransactionManager.class;
		}

	}

}
