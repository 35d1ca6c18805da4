package dev.kvserver.spring.boot.test.slice;

import java.lang.reflect.Type;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import com.google.protobuf.ByteString;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.convert.converter.Converter;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;

/**
 * Beans of the application. They are in a class of their own, so that component scanning
 * and not the application class includes them.
 */
final class ShopBeans {

	private ShopBeans() {
	}

	/** A listener, which is part of the slice. */
	@Component
	static class Prices {

		final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

		@KvListener(prefix = "${shop.prefix:prices/}")
		void changed(KvEvent event) {
			this.changes.add(event.type() + " " + event.keyText());
		}

	}

	/** Inherits its listener. */
	@Component
	static class SpecialPrices extends Special {

	}

	/** Not a component. */
	abstract static class Special {

		@KvListener(key = "special")
		void changed(KvEvent event) {
		}

	}

	/** A listener for values of a type of the application. */
	@Component
	static class Discounts {

		final BlockingQueue<Discount> changes = new LinkedBlockingQueue<>();

		@KvListener(prefix = "discounts/", types = KvEvent.Type.PUT)
		void changed(Discount discount) {
			this.changes.add(discount);
		}

	}

	record Discount(int percent) {
	}

	/** A converter for listeners, which is part of the slice. */
	@Component
	static class DiscountConverter implements KvValueConverter {

		@Override
		public boolean supports(Type type) {
			return type == Discount.class;
		}

		@Override
		public Object convert(ByteString value, Type type) {
			return new Discount(Integer.parseInt(value.toStringUtf8()));
		}

	}

	/** A converter, which is part of the slice. */
	@Component
	static class Cents implements Converter<String, Long> {

		@Override
		public Long convert(String euros) {
			return Long.parseLong(euros) * 100;
		}

	}

	/** A service, which is not part of the slice. */
	@Service
	static class Orders {

	}

	/** A configuration, which is not part of the slice. */
	@Configuration(proxyBeanMethods = false)
	static class Delivery {

		@Bean
		KvClientCustomizer elsewhere() {
			throw new IllegalStateException("no part of the slice");
		}

	}

}
