package dev.kvserver.spring.boot.internal.testing;

import java.util.List;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Registers {@link MockedBeans}. Only Spring's test framework loads this class. */
final class MockedBeansCustomizerFactory implements ContextCustomizerFactory {

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> attributes) {
		return new Customizer();
	}

	/** Equal for all tests, so that they can share contexts. */
	private record Customizer() implements ContextCustomizer {

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
			MockedBeans mocks = new MockedBeans(context.getBeanFactory());
			// Added directly, so that it runs before post-processor beans, which may use
			// the client.
			context.getBeanFactory().addBeanPostProcessor(mocks);
			// Registered as a bean, so that it runs after the post-processor that creates
			// the mocks.
			BeanFactoryPostProcessor overrides = (beans) -> mocks.completeSingletons();
			context.getBeanFactory().registerSingleton("kvMockedBeans", overrides);
		}

	}

}
