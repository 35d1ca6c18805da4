package dev.kvserver.spring.boot.server.internal.testing;

import java.util.List;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Prepares the context of each test. Only Spring's test framework loads this class. */
final class KvContextCustomizerFactory implements ContextCustomizerFactory {

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> attributes) {
		return new Customizer();
	}

	/** Equal for all tests, so that they can share contexts. */
	private record Customizer() implements ContextCustomizer {

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
			IsolationDefaults.add(context.getEnvironment(), true);
			context.addBeanFactoryPostProcessor((beans) -> ApplicationServerPort.isolate(context.getEnvironment()));

			context.getBeanFactory().registerSingleton(ApplicationRecovery.BEAN_NAME, new ApplicationRecovery());
			LenientChecks.register(context.getBeanFactory());
			IsolationDefaults.isolateStoreBeans(context);
		}

	}

}
