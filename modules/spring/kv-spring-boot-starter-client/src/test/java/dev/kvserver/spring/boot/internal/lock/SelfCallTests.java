package dev.kvserver.spring.boot.internal.lock;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.lock.KvLocked;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Annotated methods that would be called without their proxy. */
class SelfCallTests {

	private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(
			InMemoryServer.class, KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class);

	@AfterAll
	static void stop() {
		context.close();
	}

	private static <T> T create(Class<T> type) {
		return context.getBeanFactory().createBean(type);
	}

	private static Class<?> nested(String name) throws ClassNotFoundException {
		return Class.forName(SelfCallTests.class.getName() + "$" + name);
	}

	private static List<String> held() {
		return context.getBean(KvLocks.class).held().stream().map(KvOwnership::name).toList();
	}

	@ParameterizedTest
	@CsvSource({ "Direct, Direct.order(", "InLambda, InLambda.order(", "ByReference, ByReference.order(",
			"ThroughHelpers, ThroughHelpers.order(", "ThroughSuper, ThroughSuper.order(", "Templated, Template.order(",
			"WithDefaultMethod, Ordering.order(", "InConstructor, InConstructor()", "OtherLock, OtherLock.order(",
			"OtherLocks, OtherLocks.order(", "LeaderCallsLock, LeaderCallsLock.order(", "Visible, Direct.order(",
			"Follower, Follower.order(", "OtherRole, OtherRole.order(", "Initializing, Initializing.order(" })
	void callOnTheSameObjectFailsTheStart(String bean, String caller) {
		assertThatThrownBy(() -> create(nested(bean))).rootCause()
			.hasMessageContainingAll(".reserve(", caller, "calls it on the same object", "another bean", "@Lazy");
	}

	@ParameterizedTest
	@ValueSource(strings = { "OnPostConstruct", "OnPreDestroy", "OnAfterPropertiesSet", "LeaderOnPostConstruct" })
	void annotatedCallbackFailsTheStartBeforeItRuns(String bean) {
		assertThatThrownBy(() -> create(nested(bean))).rootCause()
			.hasMessageContainingAll("initializes or destroys the bean", "@EventListener");
	}

	@Test
	void annotatedInitMethodFailsTheStart() {
		RootBeanDefinition definition = new RootBeanDefinition(Listening.class);
		definition.setInitMethodName("load");
		context.registerBeanDefinition("initialized", definition);
		assertThatThrownBy(() -> context.getBean("initialized")).rootCause().hasMessageContaining("initializes");
		context.removeBeanDefinition("initialized");
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "SameLock", "SameRole", "Overriding", "OtherObjects", "Replaced", "Generic", "Functional" })
	void callThatIsProtectedOrUncertainStarts(String bean) throws ClassNotFoundException {
		assertThat(AopUtils.isAopProxy(create(nested(bean)))).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "Transfer", "TenantTransfer", "TenantOrders", "TenantOrderBatch", "SharedAccounts" })
	void callerWithOtherNamesFailsTheStart(String bean) {
		assertThatThrownBy(() -> create(nested(bean))).rootCause()
			.hasMessageContainingAll(".credit(", ".transfer(", "{'accounts/' + #from, 'accounts/' + #to}", "@Lazy");
	}

	@Test
	void callerThatListsBothNamesOrHasTheSameExpressionHoldsTheLock() {
		BothAccounts accounts = create(BothAccounts.class);
		assertThat(accounts.transfer(1, 2)).containsExactlyInAnyOrder("accounts/1", "accounts/2");
		assertThat(accounts.refund(2)).containsExactly("accounts/2");
	}

	@Test
	void callerThatListsBothNamesOfATenantHoldsTheLock() {
		assertThat(create(BothTenantAccounts.class).transfer("north", 1, 2))
			.containsExactlyInAnyOrder("north/accounts/1", "north/accounts/2");
	}

	@Test
	void finalMethodCallsThroughTheProxy() {
		assertThat(create(FinalCaller.class).order()).containsExactly("stock/tea");
	}

	@Test
	void remediesTakeTheLock() {
		try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
			child.setParent(context);
			child.register(KvCoordinationAutoConfiguration.class, SelfInjected.class, Listening.class);
			child.refresh();
			assertThat(child.getBean(SelfInjected.class).order()).containsExactly("stock/tea");
			assertThat(child.getBean(Listening.class).seen()).containsExactly("load");
		}
	}

	@Test
	void classWhoseFileCannotBeReadIsAccepted() throws ClassNotFoundException {
		ClassLoader hiding = new OverridingClassLoader(getClass().getClassLoader()) {

			@Override
			protected boolean isEligibleForOverriding(String name) {
				return name.equals(Follower.class.getName());
			}

			@Override
			public @Nullable InputStream getResourceAsStream(String name) {
				return null;
			}

		};
		Object bean = BeanUtils.instantiateClass(hiding.loadClass(Follower.class.getName()));
		assertThat(context.getBean("kvLeaderOnlyBeanPostProcessor", BeanPostProcessor.class)
			.postProcessBeforeInitialization(bean, "hidden")).isSameAs(bean);
	}

	static class Stock {

		@KvLocked("'stock/' + #item")
		public List<String> reserve(String item) {
			return held();
		}

	}

	static class Direct extends Stock {

		public void order() {
			reserve("tea");
		}

	}

	/** The compiler gives it bridges to the methods of its superclasses. */
	public static class Visible extends Direct {

	}

	static class InLambda extends Stock {

		void order(List<String> items, Stock other) {
			other.reserve("coffee");
			items.forEach((item) -> reserve(item.strip()));
		}

	}

	static class ByReference extends Stock {

		void order(List<String> items) {
			items.forEach(this::reserve);
		}

	}

	static class ThroughHelpers extends Stock {

		void order() {
			first(3);
		}

		private void first(int times) {
			if (times > 0) {
				first(times - 1);
			}
			second();
		}

		private void second() {
			reserve("tea");
		}

	}

	static class ThroughSuper extends Stock {

		void order() {
			super.reserve("tea");
		}

	}

	abstract static class Template<T> {

		void order(T item) {
			reserve(item);
		}

		abstract void reserve(T item);

	}

	static class Templated extends Template<String> {

		@Override
		@KvLocked("#item")
		void reserve(String item) {
		}

	}

	interface Ordering {

		List<String> reserve(String item);

		default void order() {
			reserve("tea");
		}

	}

	static class WithDefaultMethod extends Stock implements Ordering {

	}

	static class InConstructor extends Stock {

		InConstructor() {
			reserve("tea");
		}

	}

	static class Initializing extends Stock {

		@PostConstruct
		@SuppressWarnings("UnusedMethod")
		private void order() {
			reserve("tea");
			throw new AssertionError("The bean was initialized");
		}

	}

	static class OtherLock extends Stock {

		@KvLocked("'orders/' + #id")
		void order(long id) {
			reserve("tea");
		}

	}

	static class OtherLocks extends Stock {

		@KvLocked("#ids.!['orders/' + #this]")
		void order(List<Long> ids) {
			reserve("tea");
		}

	}

	static class Accounts {

		@KvLocked("'accounts/' + #to")
		List<String> credit(long to) {
			return held();
		}

	}

	static class Transfer extends Accounts {

		@KvLocked("'accounts/' + #from")
		void transfer(long from, long to) {
			credit(to);
		}

	}

	static class TenantAccounts {

		@KvLocked("#tenant + '/accounts/' + #to")
		List<String> credit(String tenant, long to) {
			return held();
		}

	}

	static class TenantTransfer extends TenantAccounts {

		@KvLocked("#tenant + '/accounts/' + #from")
		void transfer(String tenant, long from, long to) {
			credit(tenant, to);
		}

	}

	static class TenantOrders extends TenantAccounts {

		@KvLocked("{#tenant + '/orders/' + #order, #tenant + '/stock'}")
		void transfer(String tenant, long order, long to) {
			credit(tenant, to);
		}

	}

	static class TenantOrderBatch extends TenantAccounts {

		@KvLocked("#orders.![#tenant + '/orders/' + #this]")
		void transfer(String tenant, List<Long> orders, long to) {
			credit(tenant, to);
		}

	}

	static class SharedAccounts extends TenantAccounts {

		@KvLocked("{'accounts/' + #from, 'accounts/' + #to}")
		void transfer(String tenant, long from, long to) {
			credit(tenant, to);
		}

	}

	static class BothTenantAccounts extends TenantAccounts {

		@KvLocked("{#tenant + '/accounts/' + #from, #tenant + '/accounts/' + #to}")
		List<String> transfer(String tenant, long from, long to) {
			return credit(tenant, to);
		}

	}

	static class BothAccounts extends Accounts {

		@KvLocked("{'accounts/' + #from, 'accounts/' + #to}")
		List<String> transfer(long from, long to) {
			return credit(to);
		}

		@KvLocked("'accounts/' + #to")
		List<String> refund(long to) {
			return credit(to);
		}

	}

	static class LeaderCallsLock extends Stock {

		@KvLeaderOnly
		void order() {
			reserve("tea");
		}

	}

	public static class Follower {

		public void order() {
			reserve();
		}

		@KvLeaderOnly
		public void reserve() {
		}

	}

	static class OtherRole extends Follower {

		@Override
		@KvLeaderOnly("orders")
		public void order() {
			reserve();
		}

	}

	static class OnPostConstruct {

		@PostConstruct
		@KvLocked("'load'")
		void load() {
			throw new AssertionError("The method has run");
		}

	}

	static class LeaderOnPostConstruct {

		@PostConstruct
		@KvLeaderOnly
		void load() {
			throw new AssertionError("The method has run");
		}

	}

	static class OnPreDestroy {

		@PreDestroy
		@KvLocked("'save'")
		void save() {
		}

	}

	static class OnAfterPropertiesSet implements InitializingBean {

		@Override
		@KvLocked("'load'")
		public void afterPropertiesSet() {
			throw new AssertionError("The method has run");
		}

	}

	static class SameLock extends Stock {

		@KvLocked("#items.!['stock/' + #this]")
		void order(List<String> items) {
			items.forEach((item) -> helper(item));
		}

		private void helper(String item) {
			reserve(item);
		}

		@KvLocked("{'stock/tea', 'orders'}")
		void orderTea(int times) {
			reserve("tea");
			if (times > 1) {
				orderTea(times - 1);
			}
		}

	}

	static class SameRole extends Follower {

		@Override
		@KvLeaderOnly("application")
		public void order() {
			reserve();
		}

	}

	static class Overriding extends Stock {

		@Override
		@KvLocked("'other'")
		public List<String> reserve(String item) {
			return super.reserve(item);
		}

	}

	/** The method with the call is overridden, so it never runs. */
	static class Replaced extends Direct {

		@Override
		public void order() {
		}

	}

	static class Generic implements Consumer<String> {

		@Override
		@KvLocked("#item")
		public void accept(String item) {
		}

		void pass(Consumer<String> other) {
			other.accept("tea");
		}

		void passToALambda() {
			Consumer<String> other = (item) -> held();
			other.accept("tea");
		}

	}

	/** It inherits {@code andThen}, which calls {@code apply}. */
	static class Functional implements BiFunction<String, Integer, List<String>> {

		@Override
		@KvLocked("#item")
		public List<String> apply(String item, Integer count) {
			return held();
		}

	}

	static class OtherObjects extends Stock {

		private final Stock[] all = {};

		void ofAnArray() {
			this.all[0].reserve("tea");
		}

		void ofAResult(Supplier<OtherObjects> other) {
			other.get().reserve("tea");
		}

		void ofASubclass(Direct other) {
			Stock stock = other;
			stock.reserve("tea");
		}

		void created() {
			new OtherObjects().reserve("tea");
		}

		void captured(OtherObjects other, List<String> items) {
			items.forEach(other::reserve);
			items.forEach((item) -> other.reserve(item.strip()));
		}

		BiFunction<Stock, String, List<String>> unbound() {
			return Stock::reserve;
		}

	}

	static class FinalCaller extends Stock {

		final List<String> order() {
			return reserve("tea");
		}

	}

	static class SelfInjected extends Stock {

		private final SelfInjected self;

		SelfInjected(@Lazy SelfInjected self) {
			this.self = self;
		}

		List<String> order() {
			return this.self.reserve("tea");
		}

	}

	static class Listening {

		private final List<String> seen = new ArrayList<>();

		@EventListener(ContextRefreshedEvent.class)
		@KvLocked("'load'")
		void load() {
			this.seen.addAll(held());
		}

		List<String> seen() {
			return this.seen;
		}

	}

}
