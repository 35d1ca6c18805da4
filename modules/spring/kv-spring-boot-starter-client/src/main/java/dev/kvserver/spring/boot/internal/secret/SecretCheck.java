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
 * Gives each client bean a {@link FingerprintGate} before other beans can use it. If the
 * secrets are rejected during startup, startup fails. If they are rejected later, the
 * application becomes unhealthy and refuses traffic.
 */
public final class SecretCheck extends PhasedLifecycle
		implements BeanPostProcessor, ApplicationListener<ApplicationReadyEvent> {

	/**
	 * Starts after the embedded server is listening, and before requests and jobs are
	 * accepted.
	 */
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

	/**
	 * Each client has its own fingerprint key, since clients can have different secrets.
	 */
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
	 * Returns the exception that explains why the secrets were rejected and how to fix
	 * that, or {@code null} if they were not rejected.
	 */
	public @Nullable RuntimeException failure() {
		return this.failure;
	}

	/**
	 * Fails startup if the secrets have been rejected by now, since Spring Boot is about
	 * to accept traffic.
	 */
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

	/** Runs every second, since any bean can mark the application as ready again. */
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
