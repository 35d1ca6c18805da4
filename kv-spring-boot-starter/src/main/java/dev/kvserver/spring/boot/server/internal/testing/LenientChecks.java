package dev.kvserver.spring.boot.server.internal.testing;

import dev.kvserver.spring.boot.server.internal.diagnostics.UnusedSettings;
import dev.kvserver.spring.boot.server.internal.grpc.MissingBeanHandler;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Relaxes the startup checks that assume a complete application with all its ports. */
final class LenientChecks {

	private static final Log logger = LogFactory.getLog(LenientChecks.class);

	private LenientChecks() {
	}

	static void register(ConfigurableListableBeanFactory beans) {
		// A test slice may lack beans that the application's properties refer to.
		MissingBeanHandler warning = (failure) -> logger
			.warn(failure.getMessage() + " Outside a test, this fails the start");
		beans.registerSingleton("kvMissingBeanHandler", warning);
		// Suppress the warning about unused settings, since tests close ports and leave
		// out servers on purpose.
		SmartInitializingSingleton silence = () -> {
		};
		beans.registerSingleton(UnusedSettings.BEAN_NAME, silence);
	}

}
