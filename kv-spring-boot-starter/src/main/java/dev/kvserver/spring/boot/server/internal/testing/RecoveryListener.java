package dev.kvserver.spring.boot.server.internal.testing;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Waits before each test method until the application is ready, since the context may
 * just have started or restarted. Only Spring's test framework loads this class.
 */
final class RecoveryListener extends AbstractTestExecutionListener {

	/** After dependencies were injected, and before a transaction begins. */
	private static final int ORDER = 2_100;

	@Override
	public int getOrder() {
		return ORDER;
	}

	@Override
	public void beforeTestMethod(TestContext test) {
		ApplicationContext context = test.hasApplicationContext() ? test.getApplicationContext() : null;
		for (; context instanceof ConfigurableApplicationContext each; context = context.getParent()) {
			if (each.getBeanFactory()
				.getSingleton(ApplicationRecovery.BEAN_NAME) instanceof ApplicationRecovery recovery) {
				recovery.await(null, () -> false);
			}
		}
	}

}
