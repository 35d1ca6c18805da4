package dev.kvserver.spring.boot.internal.support;

import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * A start that is part of a build, and serves nobody: ahead-of-time processing, or a run
 * that creates a class archive or an AOT cache.
 */
public final class TrainingRun {

	private TrainingRun() {
	}

	/** Whether this process is such a start. */
	public static boolean isActive() {
		String exit = SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME);
		return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(exit)
				|| SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
	}

}
