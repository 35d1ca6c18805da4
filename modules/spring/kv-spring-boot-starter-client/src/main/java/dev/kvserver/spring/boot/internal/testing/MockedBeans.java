package dev.kvserver.spring.boot.internal.testing;

import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Allows a context to start when a test has mocked beans of this starter. A mock is
 * created without a constructor, so its fields are not set.
 */
public final class MockedBeans implements BeanPostProcessor {

	private final ConfigurableListableBeanFactory beans;

	MockedBeans(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	/** Whether a client is a mock. A spy does not count as a mock. */
	public static boolean isMock(KvClient client) {
		return ReflectionTestUtils.getField(client, "store") == null;
	}

	/**
	 * Completes mocks that are already registered as singletons, since a
	 * {@code @MockitoBean} is not post-processed.
	 */
	void completeSingletons() {
		for (String name : this.beans.getSingletonNames()) {
			completeMockedClient(this.beans.getSingleton(name), name);
		}
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		completeMockedClient(bean, name);
		return bean;
	}

	/**
	 * Gives a mocked client its internal parts, since other beans use these parts rather
	 * than the client's methods.
	 */
	private void completeMockedClient(@Nullable Object bean, String name) {
		if (bean instanceof KvClient client && isMock(client)) {
			KvClient rejecting = KvClient.builder(new RejectingStore())
				.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
				.build();
			ReflectionTestUtils.setField(client, "parts", ClientInternals.of(rejecting));
			if (this.beans instanceof DefaultSingletonBeanRegistry registry) {
				registry.registerDisposableBean(name + ".parts", rejecting::close);
			}
		}
	}

}
