package dev.kvserver.spring.cloud;

import java.util.concurrent.CountDownLatch;

import dev.kvserver.spring.config.internal.ImportedLogLevels;
import dev.kvserver.spring.config.internal.KvConfigRefresher;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.endpoint.event.RefreshEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Refreshes the application when imported configuration has changed, which also reloads
 * the configuration. Waits until the application is ready, since Spring Cloud ignores
 * earlier events.
 */
final class CloudConfigRefresher implements KvConfigRefresher {

	private final ApplicationEventPublisher publisher;

	private final ConfigurableListableBeanFactory beans;

	private final CountDownLatch ready = new CountDownLatch(1);

	CloudConfigRefresher(ApplicationEventPublisher publisher, ConfigurableListableBeanFactory beans) {
		this.publisher = publisher;
		this.beans = beans;
	}

	@Override
	public void refresh() {
		try {
			this.ready.await();
		}
		catch (InterruptedException ex) {
			// The application is stopping.
			Thread.currentThread().interrupt();
			return;
		}
		this.publisher.publishEvent(new RefreshEvent(this, "", "Imported configuration has changed"));
		createRefreshedBeans();
	}

	/**
	 * Recreates refresh-scoped beans eagerly. Spring Cloud would wait for their next use,
	 * so a bad value would fail each use instead of being rejected here.
	 */
	private void createRefreshedBeans() {
		for (String name : this.beans.getBeanDefinitionNames()) {
			BeanDefinition definition = this.beans.getBeanDefinition(name);
			if (RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope()) && !definition.isLazyInit()) {
				this.beans.getBean(name);
			}
		}
	}

	/** Precedes Spring Cloud's listener, which sets log levels but never removes one. */
	@EventListener(EnvironmentChangeEvent.class)
	@Order(Ordered.HIGHEST_PRECEDENCE)
	void updateLogLevels() {
		this.beans.getBeanProvider(ImportedLogLevels.class).ifAvailable(ImportedLogLevels::update);
	}

	/**
	 * Handles the readiness event, which is published right after the
	 * {@code ApplicationReadyEvent} that Spring Cloud waits for.
	 */
	@EventListener
	void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			this.ready.countDown();
		}
	}

}
