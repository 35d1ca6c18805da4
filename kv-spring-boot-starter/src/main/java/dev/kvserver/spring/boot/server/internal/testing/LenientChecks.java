package dev.kvserver.spring.boot.server.internal.testing;

import dev.kvserver.spring.boot.server.internal.diagnostics.UnusedSettings;
import dev.kvserver.spring.boot.server.internal.grpc.MissingBeanHandler;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Replaces the checks that assume a whole application with all its ports. */
final class LenientChecks {

	private static final Log logger = LogFactory.getLog(LenientChecks.class);

	private LenientChecks() {
	}

	static void register(ConfigurableListableBeanFactory beans) {
		// A slice lacks beans that the properties of the application name.
		MissingBeanHandler warning = (failure) -> logger
			.warn(failure.getMessage() + " Outside a test, this fails the start");
		beans.registerSingleton("kvMissingBeanHandler", warning);
		// Tests close ports and leave servers out on purpose.
		SmartInitializingSingleton silence = () -> {
		};
		beans.registerSingleton(UnusedSettings.BEAN_NAME, silence);
	}

}
