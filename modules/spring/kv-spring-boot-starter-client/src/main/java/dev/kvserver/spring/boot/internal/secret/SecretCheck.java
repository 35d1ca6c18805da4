package dev.kvserver.spring.boot.internal.secret;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Gives each client bean a {@link FingerprintGate} before other beans can use it. A
 * refusal fails the start. If it comes later, the application is unhealthy and refuses
 * traffic.
 */
public final class SecretCheck extends PhasedLifecycle
		implements BeanPostProcessor, ApplicationListener<ApplicationReadyEvent> {

	/** After the embedded server listens, and before requests and jobs are taken. */
	private static final int PHASE = 0;

	private static final Executor AFTER_A_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS,
			DaemonThreads.ASYNC);

	private final ConfigurableApplicationContext application;

	private final Map<ValueEncryption, FingerprintGate> gates = new ConcurrentHashMap<>();

	private volatile @Nullable RuntimeException failure;

	public SecretCheck(ConfigurableApplicationContext application) {
		super(PHASE);
		this.application = application;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		if (bean instanceof KvClient client && this.application.containsBeanDefinition(name)
				&& this.application.isSingleton(name)) {
			this.gates.computeIfAbsent(ClientInternals.of(client).encryption(), (encryption) -> install(client, name));
		}
		return bean;
	}

	/** Further clients can have other secrets, so each has a key of its own. */
	private FingerprintGate install(KvClient client, String bean) {
		ClientParts parts = ClientInternals.of(client);
		ConfigurableEnvironment environment = this.application.getEnvironment();
		String name = environment.getProperty("spring.application.name", "application");
		boolean primary = this.application.getBeanNamesForType(KvClient.class, true, false).length <= 1
				|| this.application.getBeanFactory().getMergedBeanDefinition(bean).isPrimary();
		FingerprintGate gate = new FingerprintGate(parts.reader(), parts.writer(), parts.scheduler(),
				parts.encryption(), primary ? name : name + "." + bean,
				EncryptionSecrets.properties(environment).getDiscardFingerprints(), this::refused);
		parts.encryption().setGate(gate);
		return gate;
	}

	@Override
	public void start() {
		setRunning(true);
		this.gates.forEach((encryption, gate) -> {
			if (encryption.isUsed()) {
				gate.awaitFirstAttempt();
			}
		});
	}

	/**
	 * Returns why secrets were refused, with the remedy, or {@code null} if none were.
	 */
	public @Nullable RuntimeException failure() {
		return this.failure;
	}

	/** Fails the start after all, since Spring Boot is about to accept traffic. */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		RuntimeException refusal = this.failure;
		if (refusal != null && event.getApplicationContext() == this.application) {
			throw refusal;
		}
	}

	private void refused(RuntimeException refusal) {
		this.failure = refusal;
		DaemonThreads.ASYNC.execute(this::refuseTraffic);
	}

	/** Repeats itself, since any bean can declare the application ready. */
	private void refuseTraffic() {
		if (!this.application.isActive()) {
			return;
		}
		AFTER_A_SECOND.execute(this::refuseTraffic);
		if (this.application.isRunning()) {
			this.application.getBeanProvider(ApplicationAvailability.class).ifUnique((availability) -> {
				if (availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC) {
					AvailabilityChangeEvent.publish(this.application, this, ReadinessState.REFUSING_TRAFFIC);
				}
			});
		}
	}

	@Override
	public void stop() {
		setRunning(false);
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

}
