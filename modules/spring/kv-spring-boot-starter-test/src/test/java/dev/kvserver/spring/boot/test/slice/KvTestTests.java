package dev.kvserver.spring.boot.test.slice;

import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.KvTest;
import dev.kvserver.spring.boot.test.LocalKvServerPort;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.FilterType;

import static org.assertj.core.api.Assertions.assertThat;

/** The content of the test slice. */
class KvTestTests {

	private static boolean contains(ApplicationContext context, Class<?> type) {
		return context.getBeanNamesForType(type).length > 0;
	}

	@Nested
	@KvTest(properties = "shop.prefix=offers/")
	class Slice {

		@Autowired
		private ApplicationContext context;

		@Test
		void listenerReceivesChanges(@Autowired KvClient client, @Autowired ShopBeans.Prices prices) throws Exception {
			client.put("offers/book", "12");
			client.delete("offers/book");
			assertThat(prices.changes.poll(30, TimeUnit.SECONDS)).isEqualTo("PUT offers/book");
			assertThat(prices.changes.poll(30, TimeUnit.SECONDS)).isEqualTo("DELETE offers/book");
		}

		@Test
		void convertersOfListenersAreIncluded(@Autowired KvClient client, @Autowired ShopBeans.Discounts discounts)
				throws Exception {
			client.put("discounts/book", "5");
			assertThat(discounts.changes.poll(30, TimeUnit.SECONDS)).isEqualTo(new ShopBeans.Discount(5));
		}

		@Test
		void inheritedListenersAndConvertersAreIncluded() {
			assertThat(contains(this.context, ShopBeans.SpecialPrices.class)).isTrue();
			assertThat(contains(this.context, ShopBeans.Cents.class)).isTrue();
			assertThat(contains(this.context, TestKv.class)).isTrue();
		}

		@Test
		void otherBeansAreExcluded() {
			assertThat(contains(this.context, ShopBeans.Orders.class)).isFalse();
			assertThat(contains(this.context, ShopBeans.Delivery.class)).isFalse();
		}

	}

	@Nested
	@KvTest(includeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = ShopBeans.Orders.class),
			excludeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = ShopBeans.Prices.class))
	class Filtered {

		@Test
		void filtersIncludeAndExcludeBeans(@Autowired ApplicationContext context) {
			assertThat(contains(context, ShopBeans.Orders.class)).isTrue();
			assertThat(contains(context, ShopBeans.Prices.class)).isFalse();
			assertThat(contains(context, ShopBeans.SpecialPrices.class)).isTrue();
		}

	}

	@Nested
	@KvTest(useDefaultFilters = false)
	class WithoutDefaults {

		@Test
		void beansOfTheApplicationAreExcluded(@Autowired ApplicationContext context) {
			assertThat(contains(context, ShopBeans.Prices.class)).isFalse();
			assertThat(contains(context, ShopBeans.Cents.class)).isFalse();
			assertThat(contains(context, KvClient.class)).isTrue();
		}

	}

	@Nested
	@KvTest
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	class WithPort {

		@Test
		void settingsOfTheServerCanBeChanged(@LocalKvServerPort int port, @Autowired KvServer server) {
			assertThat(port).isEqualTo(server.port()).isPositive();
		}

	}

}
